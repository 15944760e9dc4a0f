// Reads and writes standby.json in the mailbox's directory. The file stores the mailbox's id and the newest choice of
// active mailbox that it has followed. Nodes do not store the choice.

import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  decodeKnownFields,
  encodeCbor,
  map,
  oneOf,
  type SchemaType,
  text,
  uint,
} from '@rockpool/protocol';
import { choiceSchema, TERMS, termAfter } from '../../node-messages/mailbox-heartbeat.ts';
import { replaceFile } from '../../replace-file.ts';
import { databaseIn } from '../open-store.ts';

const FILE = 'standby.json';
/**
 * `joinedMs` is when the nodes first told this mailbox which mailbox is active. `copiedMs`, set from then on, is when
 * it last had a complete copy.
 */
const schema = map(
  { v: oneOf(1), id: text(36) },
  { choice: choiceSchema, copiedMs: uint(), joinedMs: uint() },
);
export type RoleFile = SchemaType<typeof schema>;

/**
 * Must be called before the store is opened, which creates the database. A database without this file is taken to
 * belong to a mailbox that has served without standbys.
 */
export function openRoleFile(dataDir: string, address: string): RoleFile {
  const path = join(dataDir, FILE);
  if (existsSync(path)) {
    const stored = encodeCbor(JSON.parse(readFileSync(path, 'utf8')));
    const read = decodeKnownFields(stored, schema, Infinity);
    if (!read.ok) throw new Error(`${FILE} is damaged, or a newer version wrote it`);
    return read.value;
  }
  const id = randomUUID();
  const choice = { term: TERMS.servedAlone, id, address };
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  return writeRoleFile(dataDir, { v: 1, id, ...(existsSync(databaseIn(dataDir)) && { choice }) });
}

/**
 * If a former standby is started without peers, marks it as the active mailbox, so that it keeps its mail when it gets
 * peers again.
 */
export function trackServingAlone(dataDir: string): undefined {
  if (!existsSync(join(dataDir, FILE))) return;
  const { choice, ...file } = openRoleFile(dataDir, '');
  if (choice?.id === file.id) return;
  const term = Math.max(termAfter(choice), TERMS.servedAlone);
  // The Raft leader corrects this address later.
  const address = choice?.address ?? 'unknown.invalid';
  writeRoleFile(dataDir, { ...file, choice: { term, id: file.id, address } });
}

export function writeRoleFile(dataDir: string, file: RoleFile): RoleFile {
  replaceFile(join(dataDir, FILE), `${JSON.stringify(file)}\n`);
  return file;
}
