// Reads and writes launcher.json in the data directory, which stores the ports of the nodes on this machine. The file
// also marks the directory as created by the launcher, so that --fresh never deletes anything else.

import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readShortFile } from '@rockpool/cli';
import { renameSync } from '@rockpool/system/files';
import { OperatorFailure } from '../operator-errors.ts';

const FILE = 'launcher.json';
const FILE_BYTES_MAX = 65_536;

export interface LocalNode {
  readonly name: string;
  readonly httpPort: number;
  readonly peerPort: number;
  readonly metricsPort: number;
  readonly stunPort: number;
}

export interface LauncherFile {
  readonly version: 1;
  readonly nodes: readonly LocalNode[];
  /**
   * Whether the mailbox runs if neither --mailbox nor --no-mailbox is given. Releases up to 0.3.0 did not store this
   * field, and a missing field means no.
   */
  readonly mailbox?: boolean;
}

/** Returns undefined if there is no launcher.json. Throws an OperatorFailure if another version wrote the file. */
export function readLauncherFile(dataDir: string): LauncherFile | undefined {
  const path = join(dataDir, FILE);
  if (!existsSync(path)) return undefined;
  const parsed = parse(path);
  if (parsed === undefined) {
    throw new OperatorFailure(
      'LAUNCHER_DATA_VERSION',
      `${path} was written by a newer version of Rockpool. Start that version: it has all your data.`,
    );
  }
  return parsed;
}

export function writeLauncherFile(dataDir: string, file: LauncherFile): void {
  const path = join(dataDir, FILE);
  const draft = `${path}.${randomUUID()}`;
  writeFileSync(draft, `${JSON.stringify(file, null, 2)}\n`, { mode: 0o600 });
  renameSync(draft, path);
}

/** Returns true if --fresh may delete this directory: a launcher must have created it, or it must be empty or missing. */
export function isLauncherDirectory(dataDir: string): boolean {
  if (!existsSync(dataDir)) return true;
  return existsSync(join(dataDir, FILE)) || readdirSync(dataDir).length === 0;
}

function parse(path: string): LauncherFile | undefined {
  try {
    const file: unknown = JSON.parse(readShortFile(path, FILE_BYTES_MAX));
    if (typeof file !== 'object' || file === null) return undefined;
    const { version, nodes, mailbox } = file as Record<keyof LauncherFile, unknown>;
    if (version !== 1 || !Array.isArray(nodes) || !nodes.every(isLocalNode)) return undefined;
    return { version, nodes, ...(typeof mailbox === 'boolean' && { mailbox }) };
  } catch {
    return undefined;
  }
}

function isLocalNode(value: unknown): value is LocalNode {
  if (typeof value !== 'object' || value === null) return false;
  const { name, ...ports } = value as Record<string, unknown>;
  const wanted = ['httpPort', 'peerPort', 'metricsPort', 'stunPort'];
  return typeof name === 'string' && wanted.every((port) => Number.isInteger(ports[port]));
}
