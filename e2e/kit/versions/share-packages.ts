// Lets the sources of a released commit use the packages of the clone around them, because `npm ci` takes a minute.
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';

/** The launcher runs it by this path. */
const BUNDLER = 'node_modules/vite';

interface Locked {
  readonly integrity?: string;
  /** The folder of a workspace, if the entry is a link to one. */
  readonly resolved?: string;
  readonly link?: boolean;
}

/** `root` must lie within `clone`. Resolves to false, and changes nothing, unless the clone has each package in the same version. */
export async function sharePackages(clone: string, root: string): Promise<boolean> {
  const [here, needed] = await Promise.all([lockedIn(clone), lockedIn(root)]);
  if ([...needed].some(([path, { integrity }]) => integrity !== here.get(path)?.integrity))
    return false;
  const link = async (path: string, target: string) => {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await symlink(target, join(root, path));
  };
  await link(BUNDLER, join(clone, BUNDLER));
  // Node finds the packages of the clone's top folder by itself, but not those of one workspace.
  for (const [path, { link: isWorkspace, resolved = '' }] of needed) {
    const [workspace, ...packages] = path.split('node_modules/');
    if (isWorkspace) await link(path, relative(dirname(path), resolved));
    else if (workspace !== '' && packages.length === 1) await link(path, join(clone, path));
  }
  return true;
}

async function lockedIn(root: string): Promise<Map<string, Locked>> {
  const { packages } = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8'));
  return new Map(Object.entries<Locked>(packages));
}
