// Unpacks the npm package, as members get it.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const CHECKOUT = join(import.meta.dirname, '..', '..', '..');

/** Returns the package's directory. Without a `file`, the checkout is packed. The native modules are those of the checkout. */
export function unpack(directory: string, file = pack(join(directory, 'packed'))): string {
  execFileSync('tar', ['--extract', '--file', resolve(file), '--directory', directory]);
  symlinkSync(join(CHECKOUT, 'node_modules'), join(directory, 'node_modules'));
  return join(directory, 'package');
}

function pack(directory: string): string {
  mkdirSync(directory);
  execFileSync('npm', ['pack', '--pack-destination', directory], { cwd: CHECKOUT, stdio: 'pipe' });
  return join(directory, readdirSync(directory)[0] ?? '');
}

export const commandIn = (root: string) => [process.execPath, join(root, 'bin', 'rockpool.cjs')];
