// Makes the files of a release with `npm run release`, on the engine of deploy/lab, and starts them as an operator does.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, rename, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { Deployment, OWN_HOST } from './deployment.ts';
import type { LabEngine } from './lab-engine.ts';
import { blockOf } from './page-commands.ts';

const RELEASE = 'npm ci --prefer-offline\nnpm run release -- --network host';
/** A release is made from a commit, and the engine's clone may have changes that are in none. */
const COMMIT = `git add --all
git -c user.name=test -c user.email=test@example.org commit --quiet --allow-empty --message test`;

export class ReleaseFiles {
  readonly directory: string;
  readonly version: string;

  /** `releases` has one folder, which is named for the version. */
  private constructor(releases: string) {
    this.version = readdirSync(releases)[0]!;
    this.directory = join(releases, this.version);
  }

  static async current(engine: LabEngine): Promise<ReleaseFiles> {
    const clone = join(engine.deploy, '..');
    await engine.paste(`${COMMIT}\n${RELEASE}`, { cwd: clone });
    return new ReleaseFiles(join(clone, 'releases'));
  }

  /** The commit's own script makes them. They stay in the lab, because that takes minutes. */
  static async released(engine: LabEngine, commit: string): Promise<ReleaseFiles> {
    const releases = join(engine.directory, `releases-${commit}`);
    if (!existsSync(releases)) {
      const clone = await emptyDirectory(engine, 'released-clone');
      const checkout = `git clone --quiet "${engine.deploy}/.." .\ngit checkout --quiet ${commit}`;
      await engine.paste(`${checkout}\n${RELEASE}`, { cwd: clone });
      await rename(join(clone, 'releases'), releases);
      await rm(clone, { recursive: true });
    }
    return new ReleaseFiles(releases);
  }

  /** Pastes the block of docs/operating/other-ways.md in a folder with nothing but these files. */
  async start(engine: LabEngine): Promise<Deployment> {
    const site = await emptyDirectory(engine, 'site');
    for (const name of readdirSync(this.directory)) {
      await symlink(join(this.directory, name), join(site, name));
    }
    // The images must come from the files, not from the build that has made them.
    const built = ['rockpool', 'rockpool-relay', 'rockpool-front-door'];
    await engine.docker('image', 'rm', '--force', ...built.map((it) => `${it}:${this.version}`));
    // The page names the files of the clone's own version.
    const { version } = JSON.parse(readFileSync(join(engine.deploy, '..', 'package.json'), 'utf8'));
    const own = { ...OWN_HOST, [version]: this.version };
    const block = blockOf('docs/operating/other-ways.md', '**From the files of a release,**', own);
    return Deployment.startWith(engine.at(join(site, 'rockpool', 'deploy')), block, site);
  }
}

async function emptyDirectory(engine: LabEngine, name: string): Promise<string> {
  const directory = join(engine.directory, name);
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory);
  return directory;
}
