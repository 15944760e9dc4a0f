// What two people do first on any new cluster.
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { Person } from '../person.ts';

const FILE_BYTES = 600_000;
const FILE_TIMEOUT_MS = 60_000;

/** Both sign up, and are connected in one pool. */
export async function meet(firstAdminLink: string, first: Person, second: Person): Promise<void> {
  await first.createAccount(firstAdminLink);
  await first.createPool('Tide tables');
  await second.joinAsNewcomer(await first.invite());
  await Promise.all([first.isConnectedTo(1), second.isConnectedTo(1)]);
}

/** One sends a message, and the other answers with a file. */
export async function exchange(first: Person, second: Person): Promise<void> {
  const text = randomUUID();
  await first.say(text);
  await second.reads(text);
  const [name, content] = [`${randomUUID()}.bin`, randomBytes(FILE_BYTES)];
  await second.drop(name, 'application/octet-stream', content);
  assert.ok(content.equals(await readFile(await first.save(name, FILE_TIMEOUT_MS))));
}
