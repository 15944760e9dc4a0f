// [FOLD-12] Decides whether a folder's directory and the agent's store still belong together. Each save renames a
// marker file in the directory and stores the new name, so an older copy of the directory or of the store is detected.

export interface Marker {
  /** This number identifies this device in version vectors. The number changes whenever the device may have lost its counters. */
  readonly writer: number;
  readonly generation: number;
  /** Identifies the marker file on the disk. A copy of the directory has a different identity. */
  readonly identity: string;
}

/**
 * `unmarked`: there is no marker file yet, either after joining or because directory and store are from release 0.2.0,
 * perhaps from a backup.
 * `interrupted`: the agent stopped between renaming the marker file and storing its name.
 * `doubtful`: the store is from an earlier time, or the directory is a copy, which may be incomplete.
 * `setBack`: the directory is from an earlier time.
 */
export type Continuity = 'unbroken' | 'unmarked' | 'interrupted' | 'doubtful' | 'setBack';

export function continuityOf(stored: Marker, onDisk: readonly Marker[]): Continuity {
  const [found, another] = onDisk;
  if (found === undefined) return stored.generation === 0 ? 'unmarked' : 'setBack';
  const lead = found.generation - stored.generation;
  // A second marker file appears when a backup is copied over the directory.
  if (another !== undefined) return 'setBack';
  if (stored.generation === 0) return 'doubtful';
  if (found.writer !== stored.writer || lead < 0) return 'setBack';
  if (lead > 1 || found.identity !== stored.identity) return 'doubtful';
  return lead === 0 ? 'unbroken' : 'interrupted';
}
