// Builds the web client if the build is missing or was made from other sources. Contents are compared instead of times,
// because a fresh clone has the same files with new times. The build is written to a separate directory and then moved
// into place, so that a running cluster never serves half a build.

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { renameSync } from '@rockpool/system/files';
import { OperatorFailure } from '../operator-errors.ts';

const STAMP = '.rockpool-build';
const SOURCES = [
  'package-lock.json',
  'async/src',
  'protocol/src',
  'clients/core/src',
  'clients/room/src',
  'clients/web/src',
  'clients/web/messages',
  'clients/web/plugins',
  'clients/web/public',
  'clients/web/index.html',
  'clients/web/package.json',
  'clients/web/vite.config.ts',
];
const OUTPUT_CHARACTERS_MAX = 20_000;

/** Resolves with true if a build was needed. Rejects with the output of a failed build. */
export async function buildWebClient(root: string, starting: () => void): Promise<boolean> {
  const dist = join(root, 'clients', 'web', 'dist');
  const wanted = sourceHash(root);
  const isBuilt = () => existsSync(join(dist, 'index.html')) && readStamp(dist) === wanted;
  if (isBuilt()) return false;
  // The bundler treats these characters in a path as the start of a URL's query or fragment.
  const [character] = /[#?]/.exec(root) ?? [];
  if (character !== undefined) {
    throw new OperatorFailure(
      'LAUNCHER_FOLDER_NAME',
      `The web client cannot be built in ${root}: rename the folder that has a "${character}" in its name.`,
    );
  }
  starting();
  const draft = join(root, 'node_modules', '.cache', `rockpool-web-${process.pid}`);
  mkdirSync(join(root, 'node_modules', '.cache'), { recursive: true });
  try {
    await runVite(root, draft);
    // Another launcher may have finished the same build meanwhile, and its nodes are serving the files in `dist`.
    if (isBuilt()) return true;
    writeFileSync(join(draft, STAMP), `${wanted}\n`);
    rmSync(dist, { recursive: true, force: true });
    renameSync(draft, dist);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return true;
}

/** Returns a hash of the names and contents of all files that the build reads. */
export function sourceHash(root: string): string {
  const hash = createHash('sha256');
  for (const source of SOURCES) {
    for (const file of filesOf(root, source)) {
      const content = readFileSync(join(root, file));
      hash.update(`${file}\0${content.length}\0`).update(content);
    }
  }
  return hash.digest('hex');
}

function filesOf(root: string, path: string): readonly string[] {
  const full = join(root, path);
  if (!existsSync(full)) return [];
  try {
    const entries = readdirSync(full, { withFileTypes: true, recursive: true });
    return entries
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1))
      .sort();
  } catch {
    return [path]; // The path names a file, which cannot be listed.
  }
}

function readStamp(dist: string): string | undefined {
  const path = join(dist, STAMP);
  return existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;
}

function runVite(root: string, outDir: string): Promise<void> {
  const vite = join(root, 'node_modules', 'vite', 'bin', 'vite.js');
  const args = [vite, 'build', '--outDir', outDir, '--emptyOutDir', '--logLevel', 'warn'];
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, {
      cwd: join(root, 'clients', 'web'),
      env: { ...process.env, NO_COLOR: '1' },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    const collect = (chunk: Buffer) => {
      output = (output + chunk.toString()).slice(-OUTPUT_CHARACTERS_MAX);
    };
    child.stdout.on('data', collect);
    child.stderr.on('data', collect);
    child.once('error', reject);
    child.once('close', (code) => {
      if (code === 0) resolve();
      else
        reject(
          new OperatorFailure(
            'LAUNCHER_BUILD_FAILED',
            `${output.trim()}\nThe web client could not be built.`,
          ),
        );
    });
  });
}
