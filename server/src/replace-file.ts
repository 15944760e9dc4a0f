// Replaces a file atomically.

import { writeFileSync } from 'node:fs';
import { renameSync } from '@rockpool/system/files';

/** A reader gets either the old text or the new text, never a partly written file. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o600, flush: true });
  renameSync(`${path}.new`, path);
}
