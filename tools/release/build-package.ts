// Builds what the npm package contains beside its command: the web client, the bundled JavaScript in dist/, and the versions of all
// dependencies. npm runs it for `npm pack` and for installations from a git URL.

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { licensesOf } from '../../clients/web/plugins/licenses.ts';
import { buildWebClient } from '../../server/src/launcher/web-build.ts';
import { buildLibrary } from './build-library.ts';
import { bundleOptions } from './bundle-options.ts';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly bin: Readonly<Record<string, string>>;
  readonly engines: Readonly<Record<string, string>>;
  readonly dependencies: Readonly<Record<string, string>>;
  readonly optionalDependencies: Readonly<Record<string, string>>;
}

const ROOT = join(import.meta.dirname, '..', '..');
const DIST = join(ROOT, 'dist');

const { name, version, license, bin, engines, dependencies, optionalDependencies } =
  readManifest(ROOT);
await buildWebClient(ROOT, () => console.log('Building the web client …'));
rmSync(DIST, { recursive: true, force: true });
const external = Object.keys({ ...dependencies, ...optionalDependencies });
await buildLibrary(DIST, external);
const { output } = await build(bundleOptions(DIST, external));
const modules = output.flatMap((chunk) => (chunk.type === 'chunk' ? chunk.moduleIds : []));
const ofPage = readFileSync(join(ROOT, 'clients', 'web', 'dist', 'licenses.txt'), 'utf8');
writeFileSync(join(DIST, 'LICENSES.txt'), licensesOf(modules, ofPage));

const installed = { name, version, license, bin, engines, dependencies, optionalDependencies };
writeLock(join(DIST, 'package'), installed);
cpSync(join(DIST, 'package', 'package-lock.json'), join(ROOT, 'npm-shrinkwrap.json'));
rmSync(join(DIST, 'package'), { recursive: true });
const { optionalDependencies: node } = readManifest(join(ROOT, 'cli'));
writeLock(join(DIST, 'node'), { name: 'rockpool-node', private: true, optionalDependencies: node });

function readManifest(directory: string): Manifest {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as Manifest;
}

/**
 * Writes a manifest and its lock file. The lock file starts as a copy of that of the repository, so the versions are the same; npm
 * removes the packages that the manifest does not need.
 */
function writeLock(directory: string, manifest: object): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  cpSync(join(ROOT, 'package-lock.json'), join(directory, 'package-lock.json'));
  cpSync(join(ROOT, '.npmrc'), join(directory, '.npmrc'));
  const options = ['--package-lock-only', '--offline', '--ignore-scripts', '--workspaces=false'];
  execFileSync('npm', ['install', ...options], { cwd: directory, stdio: 'pipe' });
  rmSync(join(directory, '.npmrc'));
}
