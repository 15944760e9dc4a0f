import { writeFileSync } from 'node:fs';
import { renameSync } from '@rockpool/system/files';

/** Atomic: a reader gets the old text or the new one, never a part. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o600, flush: true });
  renameSync(`${path}.new`, path);
}
