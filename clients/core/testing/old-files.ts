// A pool with many old files, which are written straight into the owner's store and the backup. Sending them would take hours.

import { createHash } from 'node:crypto';
import {
  type Bytes,
  encodeCbor,
  encodeRecordHeader,
  joinRecord,
  recordContent,
  recordHash,
  SALT_BYTES,
  toHex,
} from '@rockpool/protocol';
import { logKeys, rowKeys } from '../src/base/store/row-keys.ts';
import { encodeFileUse, newFileUse } from '../src/blocks/files/file-use.ts';
import { FILES_READ_AT_START_MAX } from '../src/blocks/limits.ts';
import { trackTransfer } from '../src/features/files/transfer-history.ts';
import { FOR_ALL } from '../src/mailbox/key-rules.ts';
import { namespacesOf } from '../src/mailbox/pool-namespaces.ts';
import { logIdOf } from '../src/records/logs/device-log.ts';
import { recordPlace } from '../src/records/logs/entry-id.ts';
import { DAY_MS, joinApart, visit } from './apart.ts';
import { offer } from './files.ts';
import { fileOf, type TestClient, type TestDevice } from './test-client.ts';
import { EMPTY_SIGNATURE, recordIn } from './written-history.ts';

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
  const hashOf = (at: number) => createHash('sha256').update(`${seed}/${at}`).digest();
  const first = new Uint8Array(hashOf(0));
  const { firstId, pool, cipher } = await visit(owner, async (it) => {
    const firstId = await offer(it, fileOf('first.jpg', first, 'image/jpeg'));
    await world.time.pass(3_000);
    const key = await world.time.settled(
      namespacesOf(it.openPool).backup.components.keys.forEncryption(FOR_ALL),
    );
    return { firstId, pool: it.openPool.ref[1], cipher: key.cipher };
  });

  const [keys, [logKey]] = [logKeys(pool, 'first'), recordPlace(firstId)];
  const [, newest] = (await owner.store.list(`${keys.records}${logKey}/`)).at(-1) ?? [];
  const { disk } = mailbox.backup;
  const item = disk.items.find(({ kind }) => kind === 'file');
  if (newest === undefined || item === undefined) throw new Error('the first file was not saved');
  let { header, headerBytes } = recordIn(newest);
  const [salt, use] = [
    new Uint8Array(SALT_BYTES),
    encodeFileUse({ ...newFileUse(), isDeclined: true }),
  ];
  const rows: [string, Bytes][] = [];
  const names: Promise<Bytes>[] = [];
  for (let at = 1; at < count + NEWER_TEXTS; at++) {
    const [root, size] = [new Uint8Array(hashOf(at)), OLD_FILE_BYTES];
    const kind = at < count ? 'file' : 'text';
    const file = { hash: 'sha256', root, size, type: 'image/jpeg', name: `photo-${at}.jpg` };
    const body = encodeCbor({ v: 1, ...(kind === 'file' ? file : { text: `Text ${at}` }) });
    const [seq, previous] = [header.seq + 1, recordHash(headerBytes)];
    header = {
      ...header,
      seq,
      previous,
      ms: header.ms + 1,
      kind,
      content: recordContent(salt, body),
    };
    headerBytes = encodeRecordHeader(header);
    const record = joinRecord(headerBytes, EMPTY_SIGNATURE);
    rows.push([keys.record(logKey, seq), encodeCbor({ record, salt, body })]);
    if (kind === 'text') continue;
    const id = `${toHex(root)}/${size}`;
    const stored = { v: 1, size, blob: id.slice(0, 32), bits: new Uint8Array(1), parts: 0 };
    const row = encodeCbor({ ...stored, users: [], pools: [], wanted: 0, throughServer: 0 });
    rows.push([rowKeys.file(id), row], [rowKeys.fileUse(id), use]);
    names.push(cipher.nameOf(['file', ...logIdOf(logKey), seq]));
  }
  await owner.store.write(rows);
  const items = (await Promise.all(names)).map((name) => ({
    ...item,
    name,
    data: Uint8Array.of(0),
  }));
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
