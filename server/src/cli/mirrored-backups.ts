// Verifies and restores the mirror, for `rockpool verify` and `rockpool restore`. The mirror is the copy of the pool
// backups that a mailbox keeps in the folder of the daily backups.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Environment, Terminal } from '@rockpool/cli';
import { MIRROR_FOLDER, mirrorFault } from '../backup/mirror-names.ts';
import { Manifest } from '../mailbox/backup/manifest.ts';
import { putIfSpace } from '../mailbox/backup/mirror.ts';
import { parseName, ROOT, withoutNames } from '../mailbox/backup/names.ts';
import { isIntact } from '../mailbox/backup/notes.ts';
import { DirectoryObjects } from '../mailbox/backup/objects.ts';
import { readMailboxSizes } from '../mailbox/settings.ts';
import { operatorMessage } from '../operator-errors.ts';
import { BackupProgress, sizeOf } from './backup-progress.ts';

const DAMAGED_LISTED_MAX = 10;
const LARGEST_LISTED_MAX = 5;
/**
 * The account id that operators see is the account's slot followed by this many hex digits. The names of backup objects
 * lack the slot, so only these digits are shown.
 */
const ACCOUNT_DIGITS = 12;
const KIND_WORDS = {
  file: 'files',
  records: 'messages',
  key: 'keys',
  person: 'keys',
  values: 'settings',
} as const;

export function isMirror(path: string): boolean {
  return existsSync(join(path, ROOT)) || new Manifest(path).exists;
}

/** Returns the path of the first mirror found in these backup folders. */
export function mirrorIn(...folders: readonly (string | undefined)[]): string | undefined {
  return folders.flatMap((it) => (it ? join(it, MIRROR_FOLDER) : [])).find(isMirror);
}

/** Resolves to the exit code. */
export async function verifyMirror(terminal: Terminal, mirror: string): Promise<number> {
  const sizes = new Sizes();
  const count = async (name: string) => sizes.add(name);
  const { contents, faults } = await readMirror(terminal, mirror, 'verifying', count);
  terminal.out([`${mirror} has ${contents}`, ...sizes.lines()].join('\n'));
  if (!new Manifest(mirror).exists)
    terminal.error(`${mirror} has no manifest, so a missing object would not be noticed.`);
  if (faults.length === 0) return 0;
  terminal.error(operatorMessage('CLI_BACKUP_POOLS', faults.join('\n')));
  return 1;
}

/** Sums the sizes of objects by kind, pool and account, as far as the objects' names reveal these. */
class Sizes {
  readonly #kinds = new Map<string, number>();
  readonly #pools = new Map<string, number>();
  readonly #accounts = new Map<string, number>();

  add(name: string): void {
    const { pool = '', stream, facts } = parseName(name) ?? {};
    if (stream === undefined || facts === undefined) return;
    const add = (to: Map<string, number>, key: string) =>
      to.set(key, (to.get(key) ?? 0) + facts.bytes);
    add(this.#kinds, KIND_WORDS[stream.kind]);
    add(this.#pools, pool);
    add(this.#accounts, stream.account.slice(0, ACCOUNT_DIGITS));
  }

  lines(): readonly string[] {
    const largest = (of: Map<string, number>) =>
      [...of]
        .sort(([, a], [, b]) => b - a)
        .slice(0, LARGEST_LISTED_MAX)
        .map(([key, bytes]) => `${sizeOf(bytes).padStart(10)}  ${key}`);
    if (this.#pools.size === 0) return [];
    return [
      ...['By kind:', ...largest(this.#kinds)],
      ...['The largest pools, by their folders:', ...largest(this.#pools)],
      ...[
        'The accounts that have uploaded most, by the ends of their ids:',
        ...largest(this.#accounts),
      ],
    ];
  }
}

/**
 * Copies the objects that the mailbox's store in `data` lacks, and resolves to the exit code. Damaged objects are
 * reported but do not fail the command, so that the services can still start.
 */
export async function restoreMirror(
  { env, terminal }: { readonly env: Environment; readonly terminal: Terminal },
  mirror: string,
  data: string,
): Promise<number> {
  try {
    const { backup, freeMin } = readMailboxSizes(env, { data });
    if (typeof backup?.place !== 'string') {
      terminal.error(
        `${mirror} was left out, because the mailbox keeps no backups in a directory.`,
      );
      return 0;
    }
    const store = new DirectoryObjects(backup.place);
    const add = async (name: string, bytes: Uint8Array) => {
      const present = await store.get(name);
      if (present === undefined || !isIntact(name, present))
        await putIfSpace(store, name, bytes, freeMin.all);
    };
    const { contents, faults } = await readMirror(terminal, mirror, 'restoring', add);
    terminal.out(`Restored ${contents} into ${backup.place}.`);
    if (faults.length > 0) terminal.error(faults.join('\n'));
    return 0;
  } catch (error) {
    const words = `The backups of pools were not all restored (${withoutNames(error)}). Mend that, and go on with:\n  ${restoreLine(mirror, data)}`;
    terminal.error(operatorMessage('CLI_BACKUP_POOLS', words));
    return 1;
  }
}

export function restoreLine(mirror: string, data: string): string {
  return `rockpool restore ${mirror} --data ${data}`;
}

async function readMirror(
  terminal: Terminal,
  mirror: string,
  what: string,
  take?: (name: string, data: Uint8Array) => Promise<void>,
) {
  const [objects, progress] = [new DirectoryObjects(mirror), new BackupProgress(terminal)];
  const named: string[] = [];
  const manifest = new Manifest(mirror);
  const unseen = await manifest.read();
  let [count, bytes, damaged] = [0, 0, 0];
  try {
    for await (const name of objects.list(ROOT)) {
      // A running mailbox may have erased the object since it was listed.
      const data = parseName(name) && (await objects.get(name));
      if (data === undefined) continue;
      unseen.delete(Manifest.entryOf(name));
      if (isIntact(name, data)) {
        await take?.(name, data);
        [count, bytes] = [count + 1, bytes + data.length];
        progress.show(what, bytes);
      } else if (damaged++ < DAMAGED_LISTED_MAX) named.push(`  ${join(mirror, name)}`);
    }
  } finally {
    progress.clear();
  }
  const missing = unseen.intersection(await manifest.read()).size;
  const fault = await mirrorFault(dirname(mirror));
  return {
    contents: `${count} ${count === 1 ? 'object' : 'objects'} (${sizeOf(bytes)}) of the backups of pools`,
    faults: [
      ...(fault === undefined ? [] : [`${mirror} is not complete. ${fault}`]),
      ...(missing === 0 ? [] : [`Missing objects: ${missing}. Copy the folder again.`]),
      ...(damaged === 0 ? [] : [`Damaged objects: ${damaged}, such as`, ...named]),
    ],
  };
}
