// A device's `Box` against the server's listings, without an engine around them, so that backups can be large.

import { type Bytes, decodeKnownFields, encodeCbor, type Schema, toHex } from '@rockpool/protocol';
import {
  BACKUP_PAGE_RANGES,
  MAILBOX_ANSWER_BYTES_MAX,
  MAILBOX_SLICES_MAX,
} from '@rockpool/protocol/limits';
import {
  BACKUP_REQUESTS,
  type BackupAnswer,
  type BackupRequestName,
} from '@rockpool/protocol/mailbox';
import t from 'tap';
import type { Keys } from '../../../src/mailbox/keys.ts';
import { ANSWER_CONTAINERS_MAX, READ_PAGES_MAX } from '../../../src/mailbox/limits.ts';
import {
  allItemsOf,
  Namespace,
  type NewItem,
  type Stream,
} from '../../../src/mailbox/namespace.ts';
import type { MailboxService } from '../../../src/mailbox/service.ts';
import { StreamIndex } from '../../../src/mailbox/stream-index.ts';
import { NotNow } from '../../../src/mailbox/task.ts';
import type { OpenPool } from '../../../src/pool/open-pool.ts';
import { MemoryBackups } from '../../../testing/mailbox/memory-backups.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

type Kind = 'key' | 'records' | 'file';
type Ask = (name: BackupRequestName, request: object) => Promise<object>;

const DAY_MS = 86_400_000;
const [pool, user] = [new Uint8Array(32), new Uint8Array(32).fill(1)];
const numbers = (count: number, first = 0) => Array.from({ length: count }, (_, at) => first + at);
const nameOf = (number: number) =>
  Uint8Array.of(...new Uint8Array(16), number, number >> 8, number >> 16);
const numberOf = (name: Bytes) => name.subarray(16).reduceRight((sum, byte) => 256 * sum + byte, 0);
const item = (kind: Kind, number: number, from = 0): NewItem => ({
  ...{ kind, name: nameOf(number), from, to: from + 1, data: randomBytes(4) },
});
const contentOf = ({ streams }: Namespace) =>
  [...streams.values()].map(({ id, ranges, version }) => `${id} ${ranges} ${version}`).sort();

function namespaceOver(ask: Ask, kinds: readonly Kind[] = ['key', 'records', 'file']): Namespace {
  const service = { askBackup: (_: unknown, ...asked: Parameters<Ask>) => ask(...asked) };
  const openPool = { ref: [0, pool], scope: { isClosed: false }, self: { user: [0, user] } };
  return new Namespace(
    service as unknown as MailboxService,
    openPool as unknown as OpenPool,
    () => {},
    kinds,
  );
}

class Server {
  nowMs = 1_800_000_000_000;
  /** The answers to looks. */
  readonly looks: BackupAnswer<'look'>[] = [];
  #id = 0;
  readonly store = new MemoryBackups({
    quotas: { quotaBytes: 1e12, poolBytes: 1e12, accountBytes: 1e12 },
    nowMs: () => ++this.nowMs,
    newId: () => ++this.#id,
    lie: (it) => [it],
  });

  readonly ask: Ask = async (name, request) => {
    const answer = await this.store.answer(name, request as never, { pool, user, owner: 1 });
    const schema = BACKUP_REQUESTS[name].answer as Schema<object>;
    const bytes = encodeCbor({ v: 1, ...answer });
    const read = decodeKnownFields(bytes, schema, MAILBOX_ANSWER_BYTES_MAX, ANSWER_CONTAINERS_MAX);
    if (!read.ok) throw new Error(read.detail);
    if (name === 'look') this.looks.push(read.value as BackupAnswer<'look'>);
    return read.value;
  };

  async fill(kind: Kind, count: number, first = 0): Promise<void> {
    const items = numbers(count, first).map((number) => item(kind, number));
    while (items.length > 0) await this.ask('put', { items: items.splice(0, 256) });
  }

  drop(kind: Kind, number: number, [from, to] = [0, 1000]): Promise<object> {
    return this.ask('drop', { parts: [{ account: user, kind, name: nameOf(number), from, to }] });
  }

  /** The number of streams that a look of this box is sent. */
  async costOf(namespace: Namespace): Promise<number> {
    this.looks.length = 0;
    await namespace.list();
    return this.looks.reduce((sum, { streams }) => sum + streams.length, 0);
  }
}

t.test('[BKP-13] a backup that is larger than one answer', async (t) => {
  const server = new Server();
  await server.fill('records', 12_043, 10_000);
  await server.fill('records', 5_000);
  await server.fill('key', 10);

  await t.test('a listing goes on after a failure, and shows only at its end', async (t) => {
    const sizes: number[] = [];
    const namespace: Namespace = namespaceOver(async (name, request) => {
      if (sizes.push(namespace.streams.size) === 3) throw new Error('lost');
      return server.ask(name, request);
    });
    await t.rejects(namespace.list());
    await server.drop('records', 10_000);
    t.equal(await server.costOf(namespace), 17_053 - 2 * BACKUP_PAGE_RANGES + 1);
    t.same([namespace.streams.size, new Set(sizes)], [17_052, new Set([0])]);
    t.equal(namespace.own('records', nameOf(10_000)), undefined);
  });
});

t.test('[BKP-13] [BKP-14] a look costs what has changed', async (t) => {
  const server = new Server();
  const namespace = namespaceOver(server.ask);
  await server.fill('file', 100);
  await namespace.put([{ ...item('file', 100), writtenMs: server.nowMs }]);
  await server.ask('limit', { v: 1, keptMs: 30 * DAY_MS, beforeMs: 0 });
  t.equal(await server.costOf(namespace), 101);
  await server.drop('file', 0);
  server.nowMs += 8 * DAY_MS;
  t.equal(await server.costOf(namespace), 1, 'after a stream was erased');
  server.nowMs += 30 * DAY_MS;
  t.same([await server.costOf(namespace), namespace.streams.size], [1, 99], 'after the time limit');
  await namespace.put([item('file', 101)]);
  await server.drop('file', 1);
  server.store.restart();
  t.same([await server.costOf(namespace), namespace.streams.size], [2, 99], 'after a restart');
  for (const number of [101, 102]) {
    if (number === 102) await namespace.put([item('file', number)]);
    server.store.restart((name) => name.includes(`/${toHex(nameOf(number))}/`));
    await namespace.list();
    t.equal(namespace.own('file', nameOf(number)), undefined, 'a loss is noticed');
  }
});

t.test('[BKP-13] a cursor that is older than the remembered erasures begins anew', async (t) => {
  const server = new Server();
  const namespace = namespaceOver(server.ask);
  await server.fill('file', 300);
  await namespace.list();
  for (const number of numbers(299)) await server.drop('file', number);
  server.nowMs += 8 * DAY_MS;
  t.same([await server.costOf(namespace), namespace.streams.size], [1, 1]);
});

t.test('[BKP-13] [BKP-14] whatever happens, a cursor leads to the whole listing', async (t) => {
  const server = new Server();
  const below = (end: number) => (randomBytes(1)[0] ?? 0) % end;
  const namespaces = [server.ask, server.ask, server.ask].map((ask) => namespaceOver(ask));
  const anyNamespace = () => namespaces[below(namespaces.length)] as Namespace;
  const put = async () => {
    const writtenMs = server.nowMs - below(40) * DAY_MS;
    await anyNamespace().put([{ ...item('file', below(8), below(3)), writtenMs }]);
  };
  const setSwitch = (on: number) => server.ask('switch', { v: 1, on, setting: Uint8Array.of(1) });
  const compare = async (namespace = anyNamespace()) => {
    const fresh = namespaceOver(server.ask);
    await Promise.all([namespace.list(), fresh.list()]);
    if (`${contentOf(namespace)}` !== `${contentOf(fresh)}`)
      t.same(contentOf(namespace), contentOf(fresh));
  };
  const steps = [
    ...[put, put, put, compare, compare, compare],
    () => server.drop('file', below(8), [below(2), 2 + below(2)]),
    () => server.ask('undo', {}),
    () => server.ask('limit', { v: 1, keptMs: below(3) * 20 * DAY_MS, beforeMs: 0 }),
    () =>
      setSwitch(0)
        .then(() => compare())
        .then(() => setSwitch(1)),
    () => server.store.restart(),
    () => server.store.restart(() => below(16) === 0),
    () => {
      server.nowMs += below(5) * DAY_MS;
    },
  ];
  for (const _ of numbers(4_000)) await steps[below(steps.length)]?.();
  t.ok(server.looks.some(({ reloaded }) => reloaded));
});

t.test('[BKP-13] a server that always has more pages is not asked for ever', async (t) => {
  for (const whole of [0, 1]) {
    let count = 0;
    const namespace = namespaceOver(async () => {
      if (++count > 2_000) throw new Error('it goes on');
      return { cursor: randomBytes(4), whole, streams: [], more: 1 };
    });
    await t.rejects(namespace.list(), new NotNow('down'));
  }
});

t.test('[BKP-13] all streams of a large listing can be read', async (t) => {
  const namespace = namespaceOver(async () => ({ items: [], more: 0 }));
  const part = allItemsOf({ ranges: [[0, 1]] } as unknown as Stream);
  const parts = numbers(READ_PAGES_MAX * MAILBOX_SLICES_MAX + 1).map(() => part);
  t.equal((await Array.fromAsync(namespace.readSlices(parts))).length, parts.length);
});

t.test('the index of labels looks only at the streams that have changed', async (t) => {
  const server = new Server();
  const namespace = namespaceOver(server.ask);
  const labelOf = async (name: Bytes) => ['file', user, new Uint8Array(8), numberOf(name)];
  let key: object | undefined;
  const index = new StreamIndex(namespace, { of: () => key } as unknown as Keys);
  const count = async () => {
    await namespace.list();
    await index.update();
    return index.fileEntries().length;
  };
  await server.fill('file', 100);
  t.equal(await count(), 0);
  key = { cipher: { labelOf } };
  t.equal(await count(), 100, 'a key that comes later opens them');
  const scans = ['keys', 'values', 'entries', Symbol.iterator] as const;
  for (const name of scans) namespace.streams[name] = () => t.fail('it walks through all') as never;
  await namespace.put([item('file', 100), item('file', 101)]);
  await server.drop('file', 0);
  t.equal(await count(), 101);
  namespace.streams = new Map();
  await index.update();
  t.same(index.fileEntries(), [], 'it follows a listing that is replaced');
});

t.test('[BOX-23] all grants are read ahead, so that all can be stored', async (t) => {
  const server = new Server();
  const count = MAILBOX_SLICES_MAX + 10;
  await server.fill('key', count);
  const readAhead = async () => {
    const namespace = namespaceOver(server.ask);
    await namespace.list();
    return namespace.readAhead({ has: () => false, itemsOf: () => undefined });
  };
  t.equal((await readAhead()).size, count);

  const large = (from: number) => ({ ...item('key', 0, from), data: new Uint8Array(256 * 1024) });
  for (const from of numbers(20, 1)) await server.ask('put', { items: [large(from)] });
  const names = [...(await readAhead()).keys()].map(({ name }) => numberOf(name));
  t.same(names, numbers(count - 1, 1), 'the end of a stream does not pass for all of it');
});
