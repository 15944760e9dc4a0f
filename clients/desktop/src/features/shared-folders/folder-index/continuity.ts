// [FOLD-12] Tells whether a folder's directory and the agent's store still belong together. Each saving renames a mark in the
// directory and stores its name, so an earlier copy of either one shows.

export interface Marker {
  /** This device's number in version vectors. It changes whenever its counters may have been forgotten. */
  readonly writer: number;
  readonly generation: number;
  /** Identifies the mark's file on the disk. It differs in a copy of the directory. */
  readonly identity: string;
}

/**
 * `unmarked`: there is no mark yet, as after joining, or if directory and store are from 0.2.0, perhaps from a backup.
 * `interrupted`: the agent stopped between renaming the mark and storing its name. `doubtful`: the store is from an earlier time,
 * or the directory is a copy, which may be incomplete. `setBack`: the directory is from an earlier time.
 */
export type Continuity = 'unbroken' | 'unmarked' | 'interrupted' | 'doubtful' | 'setBack';

export function continuityOf(stored: Marker, onDisk: readonly Marker[]): Continuity {
  const [found, another] = onDisk;
  if (found === undefined) return stored.generation === 0 ? 'unmarked' : 'setBack';
  const lead = found.generation - stored.generation;
  // A second mark comes with a backup that was copied over the directory.
  if (another !== undefined) return 'setBack';
  if (stored.generation === 0) return 'doubtful';
  if (found.writer !== stored.writer || lead < 0) return 'setBack';
  if (lead > 1 || found.identity !== stored.identity) return 'doubtful';
  return lead === 0 ? 'unbroken' : 'interrupted';
}
