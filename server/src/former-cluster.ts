// Looks for signs of an existing cluster before a new cluster is created, because an empty data directory may also mean
// a lost disk.

import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Environment } from '@rockpool/cli';
import { isInitialised } from '@rockpool/cluster';
import { codeOf, exists } from './backup/backup-file.ts';
import { isNodeDirectory } from './node-directory.ts';
import { gatherSettings, readSettingsFile } from './settings.ts';

const BACKUP_BEGINNING = /^(RPBACKUP|age-encryption\.org)/;
const BEGINNING_BYTES = 32;
const TEMPORARY_SUFFIX = /\.[0-9a-f]{12}$/;

/**
 * If there are signs of an existing cluster, returns a message that says why none should be created in `data`, and what
 * to do. `nodes` is the value of --nodes for the restore command that the message suggests.
 */
export async function formerClusterSign(
  env: Environment,
  data: string,
  nodes: string | undefined,
): Promise<string | undefined> {
  const names = (await exists(data)) ? await readdir(data) : [];
  for (const other of [data, ...names.filter(isNodeDirectory).map((name) => join(data, name))]) {
    if (await isInitialised(other)) {
      return `There is a node in ${other}, so no second cluster was created. Check --data and --nodes.`;
    }
  }
  const file = readSettingsFile(env);
  if (!file.ok) return `${file.problem}. It may name backups, so no cluster was created.`;
  const folder = gatherSettings(env, file.content).given.get('ROCKPOOL_BACKUP_DIR')?.value;
  if (folder === undefined) return undefined;
  try {
    const newest = await newestBackupIn(folder);
    return (
      newest &&
      [
        `There is no node in ${data}, but ${folder} has backups. No cluster was created.`,
        'If a disk is missing, mount it. If all nodes have lost their data, restore (if encrypted, add --key FILE):',
        `  rockpool restore ${newest} --data ${data}${nodes === undefined ? '' : ` --nodes ${nodes}`}`,
      ].join('\n')
    );
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
    return `${folder} cannot be read (${codeOf(error)}) and may have backups, so no cluster was created. Mount its disk or create it, and give it to user ${process.getuid?.()}.`;
  }
}

/** Recognises backups by their content, because operators may choose any file name. */
export async function newestBackupIn(folder: string): Promise<string | undefined> {
  const found: { readonly path: string; readonly timeMs: number }[] = [];
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    if (!entry.isFile() || TEMPORARY_SUFFIX.test(entry.name)) continue;
    const path = join(folder, entry.name);
    const beginning = await text(createReadStream(path, { end: BEGINNING_BYTES }));
    if (BACKUP_BEGINNING.test(beginning)) found.push({ path, timeMs: (await stat(path)).mtimeMs });
  }
  return found.sort((one, other) => one.timeMs - other.timeMs).at(-1)?.path;
}
