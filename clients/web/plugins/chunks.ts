// Which modules share a file. Left to itself, the bundler makes a file for each set of importers, and a pool would need more
// than seventy small ones, which compress badly.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { normalizePath, type Rolldown } from 'vite';

const ENGINE = dirname(fileURLToPath(import.meta.resolve('@rockpool/client-core')));

const SHARED_WITH_VISITOR = /files[\\/]texts\.ts$|pick-folder\.ts$|icons[\\/]download\./;

/** The engine's code that is loaded with an account, as its list of features names it. */
function accountModules(): string[] {
  const list = readFileSync(join(ENGINE, 'features.ts'), 'utf8');
  const paths = [...list.matchAll(/withAccount\([^']+'([^']+)'/g)].map(([, path = '']) => path);
  return ['engine/signed-in.ts', ...paths].map((path) => normalizePath(join(ENGINE, path)));
}

/** A group also takes what its modules import, unless an earlier group has that. */
export function chunkGroups(): Rolldown.CodeSplittingGroup[] {
  const withAccount = accountModules();
  return [
    { name: 'first', tags: ['$initial'] },
    // Otherwise a visitor without an account would load the whole engine for what this shares with it.
    { name: 'visit', test: /file-links[\\/]open-file-link\.ts$/ },
    { name: 'engine', test: (id) => withAccount.includes(normalizePath(id)) },
    { name: 'ui', test: /web[\\/]src[\\/]ui[\\/](?!qr-code).*\.tsx?$/, minShareCount: 2 },
    // A visitor needs these too, and would otherwise load all panes for them.
    { name: 'files', test: SHARED_WITH_VISITOR },
    { name: 'home', test: /start[\\/]home\.tsx$/ },
  ];
}
