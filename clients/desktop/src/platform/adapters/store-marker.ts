// [CLI-47] Recognises a store that was restored from a copy, by the marker file `state-NUMBER` in the store's
// directory. That file contains its own `birthOf` value, which a copy of the file does not match. The file's name
// changes at each start and stop, so a backup that is copied over the store adds a second marker file.

import { readdirSync, readFileSync, statSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { renameSync } from '@rockpool/system/files';
import { birthOf } from '../birth.ts';
import { isDiskFull } from '../disk-full.ts';

const MARKER_NAME = /^state-(\d{1,15})$/;

/** Returns false for a store without a marker file, as written by releases up to 0.5.0. */
export function isRestoredCopy(store: string): boolean {
  const [path, another] = markersIn(store).map((number) => pathOf(store, number));
  if (path === undefined || another !== undefined) return another !== undefined;
  // An empty marker file is accepted, because a full disk has space only for an empty file.
  return ![birthOf(statSync(path)), ''].includes(readFileSync(path, 'utf8'));
}

/** Accepts the store as it is. The rename is atomic, so a crash never looks like a restore. */
export function advanceMarker(store: string): void {
  const numbers = markersIn(store);
  const [first, ...others] = numbers.map((number) => pathOf(store, number));
  const path = pathOf(store, Math.max(0, ...numbers) + 1);
  try {
    for (const other of others) unlinkSync(other);
    if (first === undefined) writeFileSync(path, '');
    else renameSync(first, path);
    const birth = birthOf(statSync(path));
    if (readFileSync(path, 'utf8') !== birth) writeFileSync(path, birth);
  } catch (error) {
    // The agent must start on a full disk, so that the person can free space.
    if (!isDiskFull(error)) throw error;
  }
}

function pathOf(store: string, number: number): string {
  return join(store, `state-${number}`);
}

function markersIn(store: string): readonly number[] {
  return readdirSync(store).flatMap((name) => MARKER_NAME.exec(name)?.slice(1).map(Number) ?? []);
}
