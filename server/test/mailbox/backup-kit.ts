// A device that speaks to the backups of a mailbox, and a mailbox that can be started again.

import { decodeCbor, type Schema } from '@rockpool/protocol';
import { MAILBOX_ANSWER_BYTES_MAX } from '@rockpool/protocol/limits';
import {
  BACKUP_REQUESTS,
  type BackupAnswer,
  type BackupItem,
  type BackupRequestName,
} from '@rockpool/protocol/mailbox';
import type { Test } from 'tap';
import { readMailboxSizes } from '../../src/mailbox/settings.ts';
import { startMailbox } from '../../src/mailbox/start-mailbox.ts';
import { Caller, id, part, testMailbox } from './kit.ts';

export function item(from: number, to: number, more: Partial<BackupItem> = {}): BackupItem {
  return {
    kind: 'records',
    name: Uint8Array.of(1),
    from,
    to,
    data: Uint8Array.of(from, to),
    ...more,
  };
}

export function deviceOf(caller: Caller) {
  const ask = async <Name extends BackupRequestName>(name: Name, body: object) => {
    const answer = await caller.post(`backup/${name}`, body);
    const schema = BACKUP_REQUESTS[name].answer as Schema<BackupAnswer<Name>>;
    const read = decodeCbor(
      new Uint8Array(await answer.arrayBuffer()),
      schema,
      MAILBOX_ANSWER_BYTES_MAX,
    );
    if (!read.ok) throw new Error(`${name}: ${answer.status} ${read.detail}`);
    return read.value;
  };
  const status = (name: BackupRequestName, body = {}) => caller.status(`backup/${name}`, body);
  return {
    ...{ ask, status, mail: caller },
    put: (...items: BackupItem[]) => status('put', { items }),
    ranges: async (kind = 'records') =>
      (await ask('look', { kinds: [kind] })).streams.flatMap(({ ranges }) => ranges),
    /** The bytes of the items in the usual stream of user 1. */
    data: async () =>
      (await ask('read', { parts: [part(1)] })).items.map(([, , , data]) => [...data]),
  };
}

export async function testBackups(t: Test, env: Record<string, string> = {}) {
  const { node, options, logged, ...first } = await testMailbox(t);
  let [stop, port, aheadMs] = [first.stop, 0, 0];
  const nowMs = () => Date.now() + aheadMs;
  const restart = async (laterMs = 0, settings = env) => {
    await stop();
    aheadMs += laterMs;
    const { backup } = readMailboxSizes(settings, { data: options.dataDir });
    ({ stop, port } = await startMailbox({ ...options, backup, nowMs }));
  };
  await restart();
  t.teardown(() => stop());
  const as = (user: number, pool = 100) => {
    const ticket = node.ticket(user, { pool: id(pool), expiry: nowMs() + 60_000 });
    return deviceOf(new Caller(`http://127.0.0.1:${port}`, ticket));
  };
  return { as, node, restart, logged, dir: `${options.dataDir}/backup` };
}
