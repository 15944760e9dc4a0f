// Rockpool as this clone or a released commit has it, ready to run beside the others.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildWebClient } from '@rockpool/server';
import type { Page } from 'playwright-core';
import { scriptsOf } from '../browser/worker-update.ts';
import { sharePackages } from './share-packages.ts';

/** 0.5.0. Nodes upgrade one by one only from this release. */
export const PREVIOUS_RELEASE = '819604aa';

const CLONE = join(import.meta.dirname, '..', '..', '..');
/** Not below node_modules, where Node runs no TypeScript. */
const BUILT = join(CLONE, '.released');
const execute = promisify(execFile);

export class Program {
  readonly root: string;

  private constructor(root: string) {
    this.root = root;
  }

  static async current(): Promise<Program> {
    await buildWebClient(CLONE, () => {});
    return new Program(CLONE);
  }

  /** The first call for a commit builds its page, and fetches its dependencies if they differ from the clone's. */
  static async released(commit: string): Promise<Program> {
    const root = join(BUILT, commit);
    if (!existsSync(root)) {
      const draft = `${root}-${process.pid}`;
      await mkdir(draft, { recursive: true });
      try {
        const archive = join(draft, 'sources.tar');
        await execute('git', ['archive', '--output', archive, commit], { cwd: CLONE });
        await execute('tar', ['-xf', archive, '-C', draft]);
        await rm(archive);
        if (!(await sharePackages(CLONE, draft)))
          await execute('npm', ['ci', '--prefer-offline'], { cwd: draft });
        await rename(draft, root);
      } finally {
        await rm(draft, { recursive: true, force: true });
      }
    }
    await buildWebClient(root, () => {});
    return new Program(root);
  }

  /** Resolves to one sentence if the history of this clone lacks the commit. */
  static async missingCommit(commit: string): Promise<string | undefined> {
    const found = execute('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: CLONE });
    return found.then(
      () => undefined,
      () => `this clone lacks commit ${commit}; run git fetch --unshallow`,
    );
  }

  /** The command line of `rockpool`. */
  get rockpool(): readonly string[] {
    return [process.execPath, join(this.root, 'bin', 'rockpool.cjs')];
  }

  get webDirectory(): string {
    return join(this.root, 'clients', 'web', 'dist');
  }

  /** Whether the page has the scripts of this version. A small one may have the same name in two versions. */
  async hasBuilt(page: Page): Promise<boolean> {
    const scripts = await scriptsOf(page);
    return scripts.length > 0 && scripts.every((it) => existsSync(join(this.webDirectory, it)));
  }
}
