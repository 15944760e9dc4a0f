// Keeps the scripts and styles of the web client's previous build. During a rolling upgrade, a browser may get the page
// from a node that has not been upgraded yet, and the scripts from an upgraded node.

import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { rename } from '@rockpool/system/files';

const ASSETS = 'assets';

/**
 * If the assets saved at the last start are from a different build, moves them to the folder `previous`. Returns that
 * folder's path, even if it does not exist.
 */
export async function previousAssets(webDir: string, keptDir: string): Promise<string> {
  const [current, previous] = [join(keptDir, 'current'), join(keptDir, 'previous')];
  const [built, kept] = await Promise.all([namesIn(webDir), namesIn(current)]);
  // Comparing file names is enough, because the names are hashes of the content.
  if (kept.length > 0 && built.join() !== kept.join()) {
    await rm(previous, { recursive: true, force: true });
    await rename(current, previous);
  }
  return previous;
}

/** Copies the assets of this build for the next upgrade. Callers must call previousAssets first. */
export async function saveAssetsForUpgrade(webDir: string, keptDir: string): Promise<void> {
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
