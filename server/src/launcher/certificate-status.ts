// Records why the reverse proxy has no certificate, or no renewed certificate. The status is kept in files, because
// other processes read it: `doctor`, and the health check in deploy/Dockerfile. Each start rewrites the files.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from '../findings/finding.ts';

const STATUS_TEXTS = {
  missing: 'this machine has no certificate',
  'not-renewed': 'the certificate of this machine was not renewed',
  'not-stored': 'the certificate of this machine is only in its memory',
  'former-name': 'a former host name gets no certificate',
};

export interface CertificateStatus {
  readonly kind: keyof typeof STATUS_TEXTS;
  readonly words: string;
}

const pathOf = (dataDir: string, kind: string) => join(dataDir, 'certificate', `${kind}.txt`);

/** Without `note`, all status files are removed, which means that nothing is wrong. */
export function writeCertificateStatus(dataDir: string, note?: CertificateStatus): void {
  try {
    for (const kind of Object.keys(STATUS_TEXTS))
      if (kind !== note?.kind) rmSync(pathOf(dataDir, kind), { force: true });
    if (note === undefined) return;
    mkdirSync(join(dataDir, 'certificate'), { recursive: true, mode: 0o700 });
    writeFileSync(pathOf(dataDir, note.kind), note.words);
  } catch {
    // The error is ignored, because the disk may be full, and the log has the same message.
  }
}

export function certificateFindings(dataDir: string): readonly Finding[] {
  return Object.entries(STATUS_TEXTS).flatMap(([kind, words]) => {
    const path = pathOf(dataDir, kind);
    if (!existsSync(path)) return [];
    const remedy = readFileSync(path, 'utf8').replaceAll('\n', ' ');
    return [{ check: 'certificate', tone: 'bad', words, remedy }];
  });
}
