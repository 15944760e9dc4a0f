import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { OBJECT_BYTES_MAX } from '../../src/mailbox/backup/names.ts';
import { PoolBackup } from '../../src/mailbox/backup/pool-backup.ts';
import { Usage } from '../../src/mailbox/backup/usage.ts';
import { readMailboxSizes } from '../../src/mailbox/settings.ts';
import { item, testBackups } from './backup-kit.ts';
import { DAY_MS, id, item as mail, part } from './kit.ts';

const setting = Uint8Array.of(7);
const itemsIn = (dir: string) =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter((it) => /\d+(-\d+){5}$/.test(it))
    .map((it) => join(dir, it))
    .sort();

t.test('[BKP-1] [BKP-2] the index comes back from the objects, after years', async (t) => {
  const { as, restart } = await testBackups(t);
  const whispered = { kind: 'file', name: new Uint8Array(160).fill(9), reader: id(2) } as const;
  t.equal(await as(1).put(item(0, 1), item(1, 2), item(0, 1, whispered)), 200);
  await as(1).ask('switch', { on: 1, setting });
  await as(1).put(item(0, 2));
  const kinds = ['records'];
  const { cursor, ...before } = await as(2).ask('look', { kinds });
  t.same((await as(2).ask('look', { kinds, cursor })).streams, []);
  await restart(3000 * DAY_MS);
  t.has(await as(2).ask('look', { kinds }), before);
  t.same(await as(2).data(), [[0, 2]]);
  t.same([await as(2).ranges('file'), await as(3).ranges('file')], [[[0, 1]], []]);
  t.same(await as(1, 101).data(), [], 'another pool has its own');
  t.same((await as(1).mail.ask('look', {})).streams, [], 'the mailbox lists nothing of it');
});

t.test('[BKP-13] [BKP-14] a cursor outlasts a deletion and a restart', async (t) => {
  const { as, restart } = await testBackups(t);
  const look = (cursor?: Uint8Array) =>
    as(2).ask('look', { kinds: ['records'], ...(cursor && { cursor }) });
  await as(1).ask('put', { items: [item(0, 1), item(0, 1, { name: Uint8Array.of(2) })] });
  const { cursor } = await look();
  await as(1).ask('drop', { parts: [part(1)] });
  for (const reloaded of [undefined, 1]) {
    const answer = await look(cursor);
    t.same([answer.whole, answer.reloaded], [0, reloaded]);
    t.same(
      answer.streams.map(({ name, ranges }) => [name[0], ranges]),
      [[1, []]],
    );
    await restart();
  }
  t.equal((await look(new Uint8Array(32).fill(255))).whole, 1);
});

t.test('[BKP-5] the deletion of very many items fits into objects that can be read', async (t) => {
  const sizes: number[] = [];
  const put = async (_: string, data: Uint8Array) => void sizes.push(data.length);
  const objects = { put, get: async () => undefined, remove: async () => {} };
  const usage = new Usage({ quotaBytes: 1e12, poolBytes: 1e12, accountBytes: 1e12 });
  const backup = new PoolBackup({ objects, usage, nowMs: Date.now, newId: () => 1 }, '01');
  const stream = { kind: 'file', account: '01', reader: undefined, name: '01' } as const;
  for (let from = 0; from < OBJECT_BYTES_MAX / 9; from++) {
    const facts = { from, to: from + 1, bytes: 1, writtenMs: 0, order: 2 ** 50 + from, crc: 0 };
    backup.found({ pool: '01', stream, facts, order: facts.order });
  }
  const one = Uint8Array.of(1);
  const all = () => backup.find('01', { kind: 'file', account: one, name: one, from: 0, to: 1e6 });
  await backup.delete(all());
  t.same([all().length, Math.max(...sizes) <= OBJECT_BYTES_MAX], [0, true]);
});

t.test('[BKP-1] a member cannot switch, limit, undo or drop for others', async (t) => {
  const { as } = await testBackups(t);
  t.equal(await as(2).status('switch', { on: 0, setting }), 403);
  t.equal(await as(2).status('limit', { keptMs: 1, beforeMs: 0 }), 403);
  t.equal(await as(2).status('undo'), 403);
  t.equal(await as(2).status('drop', { parts: [part(1)] }), 403);
  t.equal(await as(2).put(item(1, 1)), 400);
});

t.test(
  '[BKP-2] damaged and lost objects leave the list, and none is deleted for that',
  async (t) => {
    const { as, dir, restart } = await testBackups(t);
    await as(1).put(item(0, 1), item(1, 2), item(0, 1, { kind: 'file' }));
    writeFileSync(itemsIn(dir)[1] ?? '', 'xx');
    writeFileSync(join(dir, 'v1', '1-2-3-4-5-6'), 'unknown');
    await restart(30 * DAY_MS);
    t.same([await as(1).data(), await as(1).ranges()], [[[1, 2]], [[1, 2]]]);
    t.equal(itemsIn(dir).length, 4);
    rmSync(dir, { recursive: true });
    t.same([await as(1).data(), await as(1).ranges('file')], [[], []]);
    t.equal(await as(1).put(item(0, 1)), 200);
  },
);

t.test('[BKP-1] mail goes on while the store fails, or if there is none', async (t) => {
  const { as, dir, restart, logged } = await testBackups(t);
  rmSync(dir, { recursive: true });
  writeFileSync(dir, '');
  t.equal(await as(1).put(item(0, 1)), 503);
  await restart();
  t.equal(await as(1).status('look', { kinds: ['key'] }), 503, 'it does not pass for empty');
  t.equal(await as(1).mail.status('put', { items: [mail(0, 1)] }), 200);
  t.match(logged.join(), 'the store of backups fails');
  t.notMatch(logged.join(), /646464/, 'the log names no pool');
  await restart(0, { ROCKPOOL_MAILBOX_BACKUP_QUOTA: '0' });
  t.equal(await as(1).put(item(0, 1)), 404);
});

for (const quota of ['QUOTA', 'POOL_QUOTA', 'ACCOUNT_QUOTA']) {
  t.test(
    `[BKP-3] [BKP-19] at its ${quota} it refuses files, then records, and evicts nothing`,
    async (t) => {
      const { as, restart } = await testBackups(t, {
        ROCKPOOL_MAILBOX_BACKUP_QUOTA: '9',
        ROCKPOOL_MAILBOX_BACKUP_POOL_QUOTA: '9',
        ROCKPOOL_MAILBOX_BACKUP_ACCOUNT_QUOTA: '9',
        [`ROCKPOOL_MAILBOX_BACKUP_${quota}`]: '1',
      });
      const put = (kind: 'file' | 'records' | 'key' | 'values', at: number, bytes: number) =>
        as(1, 1).put(item(at, at + 1, { kind, data: new Uint8Array(bytes) }));
      const room = async () => (await as(1, 1).ask('look', { kinds: ['file'] })).room;
      const rooms = [await room()];
      for (const at of [0, 1, 2]) {
        t.equal(await put('file', at, 300_000), 200);
        rooms.push(await room());
      }
      t.same(rooms, [700_000, 400_000, 100_000, 0], 'shared folders stop earlier');
      t.equal(await put('file', 3, 1), 507);
      t.same([await put('records', 0, 75_000), await put('records', 1, 5_000)], [200, 200]);
      await restart();
      t.equal(await put('records', 2, 1), 507);
      t.same([await put('key', 0, 1), await put('values', 0, 300_000)], [200, 200]);
      t.equal(await put('records', 0, 70_000), 200, 'a deletion still replaces an item');
      t.same(await as(1, 1).ranges('file'), [[0, 3]]);
    },
  );
}

t.test('[BKP-4] the switch and the limit hide at once, and erase after a week', async (t) => {
  const { as, dir, restart } = await testBackups(t);
  const aged = (days: number) => ({ writtenMs: Date.now() - days * DAY_MS });
  await as(1).put(item(0, 1, aged(40)), item(1, 2, aged(0)), item(2, 3));
  await as(1).ask('switch', { on: 0, setting });
  await restart(6 * DAY_MS);
  t.same([await as(1).data(), await as(1).put(item(3, 4))], [[], 409]);
  await as(1).ask('switch', { on: 1, setting });
  t.same(await as(1).ranges(), [[0, 3]]);
  await as(1).ask('limit', { keptMs: 30 * DAY_MS, beforeMs: 0 });
  const after = async (days: number) => {
    await restart(days * DAY_MS);
    return [await as(1).ranges(), itemsIn(dir).length];
  };
  t.same(await after(6), [[[1, 3]], 3]);
  t.same(await after(2), [[[1, 3]], 2]);
  t.same(await after(17), [[[2, 3]], 1]);
  await as(1).ask('switch', { on: 0, setting });
  t.same(await after(8), [[], 0]);
});

t.test('[BKP-5] what is dropped or overwritten can be brought back for a week', async (t) => {
  const { as, dir, restart } = await testBackups(t);
  await as(1).put(item(0, 1), item(1, 2));
  await as(1).put(item(0, 1, { data: Uint8Array.of(9) }));
  await as(1).ask('drop', { parts: [part(1, { from: 1 })] });
  await restart(6 * DAY_MS);
  t.same(await as(1).data(), [[9]]);
  await as(1).ask('undo', {});
  await restart(6 * DAY_MS);
  t.same(await as(1).data(), [[0, 1], [9], [1, 2]]);
  await as(1).ask('drop', { parts: [part(1)] });
  await restart(8 * DAY_MS);
  t.same(readdirSync(join(dir, 'v1')), []);
});

t.test("[BKP-6] a person's own backup has values, and keys that anybody gets", async (t) => {
  const { as, dir } = await testBackups(t);
  const person = (name: number, bytes = 1) =>
    item(0, 1, {
      kind: 'person',
      name: Uint8Array.of(name),
      data: new Uint8Array(bytes).fill(name),
    });
  const people = async () =>
    (await as(2).ask('people', { users: [id(1), id(3)] })).people.map(([, data]) => data[0]);
  t.equal(await as(1).put(person(1)), 403);
  await as(1, 1).put(item(0, 1, { kind: 'values' }));
  await as(1, 1).ask('drop', { parts: [{ ...part(1), kind: 'values' }] });
  t.same(itemsIn(dir), []);
  await as(1, 1).put(person(1), person(2), person(3), person(4, 1025), person(5));
  await as(1, 1).put({ ...person(5), from: 1, to: 2, data: Uint8Array.of(99) });
  t.same(await people(), [5, 3, 2]);
  await as(1, 1).put(...Array.from({ length: 60 }, () => person(1)));
  t.equal(itemsIn(dir).length, 6 + 48, 'replaced keys cannot use up the allowance');
  await as(1, 1).ask('switch', { on: 0, setting });
  t.same(await people(), []);
});

t.test('a bucket needs a name and a key of its own', async (t) => {
  const read = (url: string) => () => readMailboxSizes({ ROCKPOOL_MAILBOX_BACKUP_STORE: url });
  t.throws(read('https://s3.example.org'), /must be a directory, or a URL/);
  t.throws(read('https://s3.example.org/pools'), /needs ROCKPOOL_MAILBOX_S3_KEY_ID/);
});
