// Keeps the scripts and styles of the web client's previous build. During a rolling upgrade, a page may come from a node that
// has not been upgraded yet, and its scripts from one that has.

import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { rename } from '@rockpool/system/files';

const ASSETS = 'assets';

/** Makes the kept build the previous one, unless it is this build. Returns the folder that has the previous `assets/`, if any. */
export async function previousAssets(webDir: string, keptDir: string): Promise<string> {
  const [current, previous] = [join(keptDir, 'current'), join(keptDir, 'previous')];
  const [built, kept] = await Promise.all([namesIn(webDir), namesIn(current)]);
  // The names are hashes of the content.
  if (kept.length > 0 && built.join() !== kept.join()) {
    await rm(previous, { recursive: true, force: true });
    await rename(current, previous);
  }
  return previous;
}

/** Copies the assets of this build for the next upgrade. Call it after previousAssets. */
export async function keepAssets(webDir: string, keptDir: string): Promise<void> {
  const [next, current] = [join(keptDir, 'next'), join(keptDir, 'current')];
  const [built, kept] = await Promise.all([namesIn(webDir), namesIn(current)]);
  if (built.join() === kept.join()) return;
  await rm(next, { recursive: true, force: true });
  await cp(join(webDir, ASSETS), join(next, ASSETS), { recursive: true, filter: isKept });
  await rm(current, { recursive: true, force: true });
  await rename(next, current);
}

async function namesIn(root: string): Promise<readonly string[]> {
  const names = await readdir(join(root, ASSETS)).catch(() => []);
  return names.filter(isKept).sort();
}

function isKept(name: string): boolean {
  return !name.endsWith('.map');
}
