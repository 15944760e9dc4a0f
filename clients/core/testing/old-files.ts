// A pool with many old files, which are written straight into the owner's store and the backup. Sending them would take hours.

import { hash } from 'node:crypto';
import { type Bytes, encodeCbor, toHex } from '@rockpool/protocol';
import { logKeys, rowKeys } from '../src/base/store/row-keys.ts';
import { encodeFileUse, newFileUse } from '../src/blocks/files/file-use.ts';
import { FILES_READ_AT_START_MAX } from '../src/blocks/limits.ts';
import { trackTransfer } from '../src/features/files/transfer-history.ts';
import { FOR_ALL } from '../src/mailbox/key-rules.ts';
import { namespacesOf } from '../src/mailbox/pool-namespaces.ts';
import { logIdOf } from '../src/records/logs/device-log.ts';
import { positionOfEntry } from '../src/records/logs/entry-id.ts';
import { DAY_MS, joinApart, visit } from './apart.ts';
import { offer } from './files.ts';
import { fileOf, type TestClient, type TestDevice } from './test-client.ts';
import { recordIn, writtenHistory } from './written-history.ts';

const OLD_FILE_BYTES = 200_000;
const TRANSFERS_MAX = 1_000;
const NEWER_TEXTS = 60;

/**
 * Makes `owner` the owner of a pool with one other member, who is away. Its `count` files are over 30 days old, and all are in
 * the backup. The first is real. The others have rows like files that the cache has left to the backup, and no content anywhere.
 * Sixty texts follow them.
 */
export async function poolWithOldFiles(owner: TestDevice, count: number, seed = 0) {
  const { world } = owner;
  const { mailbox } = world.cluster;
  mailbox.state = 'up';
  const create = async (it: TestClient) => {
    await it.succeeds(it.rockpool.createAccount(undefined, true));
    await it.createPool('Harbour');
    await it.succeeds(it.rockpool.setBackup(it.pool.id, true));
    return it.inviteFragment();
  };
  const { place: member } = await joinApart(world, await visit(owner, create, world.adminFragment));
  const rootAt = (at: number) => new Uint8Array(hash('sha256', `${seed}/${at}`, 'buffer'));
  const first = rootAt(0);
  const { firstId, pool, cipher } = await visit(owner, async (it) => {
    const firstId = await offer(it, fileOf('first.jpg', first, 'image/jpeg'));
    await world.time.pass(3_000);
    const key = await world.time.settled(
      namespacesOf(it.openPool).backup.components.keys.forEncryption(FOR_ALL),
    );
    return { firstId, pool: it.openPool.ref[1], cipher: key.cipher };
  });

  const [keys, [logKey]] = [logKeys(pool, 'first'), positionOfEntry(firstId)];
  const newest = (await owner.store.list(`${keys.records}${logKey}/`)).at(-1);
  const { disk } = mailbox.backup;
  const item = disk.items.find(({ kind }) => kind === 'file');
  if (newest === undefined || item === undefined) throw new Error('the first file was not saved');
  const size = OLD_FILE_BYTES;
  const records = writtenHistory(newest, count + NEWER_TEXTS - 1, (at) => {
    if (at >= count) return ['text', { text: `Text ${at}` }];
    const name = `photo-${at}.jpg`;
    return ['file', { hash: 'sha256', root: rootAt(at), size, type: 'image/jpeg', name }];
  });
  const rows = [...records];
  const { seq } = recordIn(newest[1]).header;
  const use = encodeFileUse({ ...newFileUse(), isDeclined: true });
  const names: Promise<Bytes>[] = [];
  for (let at = 1; at < count; at++) {
    const id = `${toHex(rootAt(at))}/${size}`;
    const stored = { v: 1, size, blob: id.slice(0, 32), bits: new Uint8Array(1), parts: 0 };
    const row = encodeCbor({ ...stored, users: [], pools: [], wanted: 0, throughServer: 0 });
    rows.push([rowKeys.file(id), row], [rowKeys.fileUse(id), use]);
    names.push(cipher.nameOf(['file', ...logIdOf(logKey), seq + at]));
  }
  await owner.store.write(rows);
  const data = Uint8Array.of(0);
  const items = (await Promise.all(names)).map((name) => ({ ...item, name, data }));
  await world.time.pass(31 * DAY_MS);
  mailbox.backup.restore({ ...disk, items: [...disk.items, ...items] });
  // The first visit builds the index, and uploads the records. The others find that nothing is left to do.
  await visit(owner, async (it) => {
    it.rockpool.setActivePool(it.pool.id);
    await world.time.pass(20_000);
    await trackTransfers(it);
  });
  for (let visits = 0; visits < 2; visits++) await visit(owner, () => world.time.pass(20_000));
  return { member, firstId, first };
}

/** Adds the rows of so many files of other pools that a start reads none, and lets one start count them. */
export async function addRowsOfFiles(owner: TestDevice): Promise<void> {
  const rows = await owner.store.list(rowKeys.files);
  const [, row] = rows.find(([key]) => key.endsWith(`/${OLD_FILE_BYTES}`)) ?? [];
  const keyOf = (at: number) => rowKeys.file(`${`${at}`.padStart(64, '0')}/${OLD_FILE_BYTES}`);
  await owner.store.write(
    Array.from({ length: FILES_READ_AT_START_MAX }, (_, at) => [keyOf(at), row]),
  );
  await visit(owner);
}

/** Fills the history of transfers as the files would have. */
async function trackTransfers({ engine, pool, openPool, world }: TestClient) {
  const values = engine.signedIn?.values;
  if (values === undefined) throw new Error('the owner is not signed in');
  const writes = pool.files.slice(-TRANSFERS_MAX).map((entry) => {
    const place = { poolId: openPool.id, deviceId: openPool.deviceId, timeMs: entry.timeMs };
    return trackTransfer(values, entry, place, { direction: 'sent' });
  });
  await world.time.settled(Promise.all(writes));
}
