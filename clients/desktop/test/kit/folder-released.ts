// The shared folders of a released commit, to run in this process. They bring their own protocol package, so they refuse
// whatever that release refuses.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { FolderProgram } from './folder-devices.ts';

const CLONE = join(import.meta.dirname, '..', '..', '..', '..');
const SOURCES = ['clients/desktop', 'protocol'].flatMap((it) => [
  `${it}/package.json`,
  `${it}/src`,
]);
const MODULES = ['shared-folders/shared-folders', 'shared-folders/tree', 'agent/folder-facts'];

/** Callers use only what that commit has too. Rejects in a shallow clone that lacks it. */
export async function releasedFolders(commit: string): Promise<FolderProgram> {
  // Not below node_modules, where Node runs no TypeScript.
  const root = join(CLONE, '.released', `${commit}-folders`);
  if (!existsSync(root)) unpack(commit, root);
  const load = (name: string) =>
    import(pathToFileURL(join(root, 'clients/desktop/src', `${name}.ts`)).href);
  return Object.assign({}, ...(await Promise.all(MODULES.map(load))));
}

function unpack(commit: string, root: string): void {
  const draft = `${root}-${process.pid}`;
  const [archive, packages] = [join(draft, 'sources.tar'), join(draft, 'node_modules/@rockpool')];
  mkdirSync(packages, { recursive: true });
  try {
    execFileSync('git', ['archive', '--output', archive, commit, ...SOURCES], { cwd: CLONE });
    execFileSync('tar', ['-xf', archive, '-C', draft]);
    rmSync(archive);
    symlinkSync('../../protocol', join(packages, 'protocol'));
    renameSync(draft, root);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
