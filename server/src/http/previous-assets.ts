// Keeps the scripts and styles of the web client's previous build. During a rolling upgrade, a page may come from a node that
// has not been upgraded yet, and its scripts from one that has.

import { cp, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';

const ASSETS = 'assets';

/** Copies the assets of this build into `keptDir`, and returns the folder that has `assets/` of the build before, if any. */
export async function keepAssets(webDir: string, keptDir: string): Promise<string> {
  const [next, current, previous] = ['next', 'current', 'previous'].map((name) =>
    join(keptDir, name),
  ) as [string, string, string];
  const [built, kept] = await Promise.all([namesIn(webDir), namesIn(current)]);
  // The names are hashes of the content.
  if (built.join() === kept.join()) return previous;
  await rm(next, { recursive: true, force: true });
  await cp(join(webDir, ASSETS), join(next, ASSETS), { recursive: true, filter: isKept });
  if (kept.length > 0) {
    await rm(previous, { recursive: true, force: true });
    await rename(current, previous);
  }
  await rm(current, { recursive: true, force: true });
  await rename(next, current);
  return previous;
}

async function namesIn(root: string): Promise<readonly string[]> {
  const names = await readdir(join(root, ASSETS)).catch(() => []);
  return names.filter(isKept).sort();
}

function isKept(name: string): boolean {
  return !name.endsWith('.map');
}
