// [BKP-20] Damage in the store of backups and in the operator's copy.

import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeCbor } from '@rockpool/protocol';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { Backups } from '../../src/mailbox/backup/backups.ts';
import { Mirror } from '../../src/mailbox/backup/mirror.ts';
import { readMailboxSizes } from '../../src/mailbox/settings.ts';
import { BackupCopy } from '../../src/mailbox/standby/backup-copy.ts';
import { SYSTEM_CLOCK } from '../../src/mailbox/standby/clock.ts';
import { Replica } from '../../src/mailbox/standby/replica.ts';
import { NotUnderstood } from '../../src/mailbox/standby/transport.ts';
import { item } from './backup-kit.ts';
import { DAY_MS, id, needing, part } from './kit.ts';
import { MemoryDisk } from './sim/memory-disk.ts';

const asker = { pool: id(100), user: id(1), device: id(51), owner: 1 } as const;
const log = { info() {}, warn() {}, error() {} };
const objectsIn = (dir: string) =>
  readdirSync(join(dir, 'v1'), { recursive: true, withFileTypes: true })
    .flatMap((it) => (it.isFile() ? join(it.parentPath, it.name) : []))
    .sort();
const contentsOf = (dir: string) => objectsIn(dir).map((path) => [...readFileSync(path)]);

async function mailbox(t: Test, { hasCopy = true, hasStandbys = false } = {}) {
  const dataDir = t.testdir({ folder: {} });
  const [backupDir, freeMin] = [hasCopy ? join(dataDir, 'folder') : undefined, needing(0)];
  const backup = readMailboxSizes({}, { data: dataDir }).backup!;
  let aheadMs = 0;
  const open = async () => {
    const options = { dataDir, freeMin, log, nowMs: () => Date.now() + aheadMs };
    const mirror = Mirror.of({ ...options, backup, backupDir });
    const backups = await Backups.open({ ...options, ...backup, mirror, hasStandbys });
    await backups.resume();
    await mirror?.update();
    return { backups, mirror };
  };
  const it = {
    ...(await open()),
    ...{ freeMin, store: join(dataDir, 'backup'), copy: join(dataDir, 'folder', 'pool-backups') },
    async restart(laterMs = 0, meanwhile = () => {}) {
      await it.backups.close();
      meanwhile();
      aheadMs += laterMs;
      Object.assign(it, await open());
    },
    async put(...items: ReturnType<typeof item>[]) {
      await it.backups.put(asker, { v: 1, items }, 0);
      await it.mirror?.update();
    },
    look: () => it.backups.list(asker, { v: 1, kinds: ['records'] }),
    ranges: () => it.look().streams.flatMap(({ ranges }) => ranges),
    async scrub() {
      await it.backups.scrub.tick();
      await it.mirror?.update();
    },
  };
  t.teardown(() => it.backups.close());
  return it;
}

t.test('the scrub mends the store and the copy from each other', async (t) => {
  const it = await mailbox(t);
  await it.put(item(0, 1), item(1, 2), item(2, 3));
  const whole = contentsOf(it.store);
  writeFileSync(objectsIn(it.store)[0]!, 'xx');
  writeFileSync(objectsIn(it.copy)[1]!, 'xx');
  rmSync(objectsIn(it.store)[2]!);
  await it.scrub();
  await until('it is mended', () => it.backups.damaged === 0 && String(it.ranges()) === '0,3');
  t.same([contentsOf(it.store), contentsOf(it.copy)], [whole, whole]);
  writeFileSync(objectsIn(it.copy)[1]!, 'xx');
  await it.restart(DAY_MS);
  await it.scrub();
  t.notSame(contentsOf(it.copy), whole, 'a restart begins no new round');
  await it.restart(7 * DAY_MS);
  await it.scrub();
  t.same(contentsOf(it.copy), whole);
});

t.test('a flipped switch erases nothing, and one of 0.5.0 still counts', async (t) => {
  const it = await mailbox(t);
  const state = (on: 0 | 1) => ({ switch: { v: 1, on, setting: Uint8Array.of(7) } }) as const;
  await it.backups.change(asker, (backup) => backup.set(state(1)));
  await it.put(item(0, 1));
  const path = objectsIn(it.store)[1]!;
  await it.restart(8 * DAY_MS, () => writeFileSync(path, encodeCbor(state(0))));
  t.same([it.ranges(), it.look().switch?.on], [[[0, 1]], 1]);
  await until('it is mended', () => it.backups.damaged === 0);
  await it.restart(0, () => {
    renameSync(path, path.replace(/-\d+$/, ''));
    rmSync(it.copy, { recursive: true });
  });
  t.same([it.look().switch?.on, it.backups.damaged], [1, 0]);
});

t.test('what no copy has is counted until it is uploaded again, deleted or old', async (t) => {
  const it = await mailbox(t, { hasCopy: false });
  await it.put(item(0, 1), item(1, 2), item(2, 3));
  for (const path of objectsIn(it.store)) writeFileSync(path, 'xx');
  await it.scrub();
  await until('it is unlisted', () => it.ranges().length === 0);
  await it.restart();
  t.same([it.ranges(), it.backups.damaged], [[], 3]);
  await it.backups.put({ ...asker, user: id(2) }, { v: 1, items: [item(0, 1)] }, 0);
  await it.backups.drop(asker, { v: 1, parts: [{ ...part(1), kind: 'records', from: 1, to: 2 }] });
  await it.backups.sweep();
  t.equal(it.backups.damaged, 1);
  await it.restart(8 * DAY_MS);
  t.equal(it.backups.damaged, 0);
});

t.test('a deletion reaches the copy of an object that the store has lost', async (t) => {
  const it = await mailbox(t);
  await it.put(item(0, 1), item(1, 2));
  await it.restart(0, () => rmSync(objectsIn(it.store)[0]!));
  await until('it is back', () => String(it.ranges()) === '0,2');
  await it.backups.drop(asker, { v: 1, parts: [{ ...part(1), kind: 'records', to: 1 }] });
  await it.restart(8 * DAY_MS);
  t.same([contentsOf(it.store), contentsOf(it.copy), it.backups.damaged], [[[1, 2]], [[1, 2]], 0]);
});

t.test('it notices without traffic that it lacks space or cannot write', async (t) => {
  const it = await mailbox(t, { hasCopy: false });
  const after = async (change: () => unknown) => {
    change();
    await it.scrub();
    return [it.backups.lacksSpace, it.backups.cannotWrite];
  };
  const probe = join(it.store, 'probe');
  t.same(await after(() => mkdirSync(probe)), [false, true]);
  t.same(await after(() => rmSync(probe, { recursive: true })), [false, false]);
  t.same(await after(() => Object.assign(it.freeMin, needing(1e18))), [true, false]);
  t.same(await after(() => Object.assign(it.freeMin, needing(0))), [false, false]);
});

t.test('beside 0.5.0, a standby counts damage and keeps refused notes', async (t) => {
  const it = await mailbox(t, { hasCopy: false, hasStandbys: true });
  await it.backups.change(asker, (backup) => backup.set({ ended: 1 }));
  await it.backups.pause();
  const pool = Buffer.from(asker.pool).toString('hex');
  const ask = async (path: string, _: number, body?: Uint8Array) => {
    if (body && path.startsWith('objects/')) throw new NotUnderstood();
    const listed = [`v1/${pool}/file/${pool}/01/0-1-2-0-1-1`];
    return Buffer.from(path.startsWith('pools/') ? JSON.stringify(listed) : 'xx');
  };
  const copy = new BackupCopy({
    transport: { ask, closed: new AbortController().signal, close() {} },
    replica: await Replica.open({ ...new MemoryDisk(), deleted() {}, discard: async () => {} }),
    ...{ objects: it.backups.journal!, clock: SYSTEM_CLOCK, log },
    ...{ isOutdated: () => false, isFull() {} },
  });
  await copy.compare(Buffer.from('[]'), async () => {});
  t.same([copy.hasSurplus, it.backups.damaged, objectsIn(it.store).length], [true, 1, 1]);
});
