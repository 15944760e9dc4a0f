import { decodeCbor, encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import { rowKeys } from '../../../src/base/store/row-keys.ts';
import type { Id } from '../../../src/index.ts';
import { SETTLED_FILES_MIN } from '../../../src/mailbox/backup/limits.ts';
import { namespacesOf } from '../../../src/mailbox/pool-namespaces.ts';
import { visit } from '../../../testing/apart.ts';
import { contentHash, hashOf, offer, untilComplete } from '../../../testing/files.ts';
import { addRowsOfFiles, poolWithOldFiles } from '../../../testing/old-files.ts';
import {
  fileOf,
  type TestClient,
  type TestDevice,
  TestWorld,
} from '../../../testing/test-client.ts';

const COUNT = 2 * SETTLED_FILES_MIN;

const world = new TestWorld();
const { backup } = world.cluster.mailbox;
const owner = Object.assign(world.device(), { poolsSleep: true, entriesShown: 20 });
const { member, firstId, first } = await poolWithOldFiles(owner, COUNT);
await addRowsOfFiles(owner);

function shown<T>(steps?: (client: TestClient) => T | Promise<T>): Promise<T> {
  return visit(owner, async (it) => {
    it.rockpool.setActivePool(it.pool.id);
    await world.time.pass(3_000);
    return (await steps?.(it)) as T;
  });
}

const rowsIn = ({ store }: TestDevice, part: string) =>
  [...store.rows.keys()].filter((key) => key.includes(part));
const backedUp = () => backup.disk.items.filter((it) => it.kind === 'file' && !it.isDeleted);
const stateOf = ({ pool }: TestClient, id: Id) =>
  pool.files.find((it) => it.id === id)?.transfer.state;

t.test('[FILE-26] [FILE-27] [BKP-22] opening and sending touch no old file', async (t) => {
  const [before, requests] = [new Map(owner.store.rows), backup.requests.length];
  await shown(async (it) => {
    await offer(it, fileOf('new.jpg', Uint8Array.of(1), 'image/jpeg'));
    await world.time.pass(30_000);
    t.match(it.pool, { hasOlderFiles: true, files: { length: 1 } });
    t.equal(it.engine.swarm.files().length, 1);
    t.equal(namespacesOf(it.openPool).backup.backupSync.files.namespace.streams.size, 1);
  });
  await shown();
  const written = [...owner.store.rows].filter(([key, row]) => before.get(key) !== row);
  const ofList = written.filter(([key]) => key.includes('/stored/file'));
  t.equal(ofList.length, 2, 'the list gets one row, and a cursor');
  const uploaded = backup.requests.slice(requests).reduce((sum, it) => sum + it.body.length, 0);
  t.ok(uploaded < 40_000, 'only a part of the history of transfers is saved again');
});

t.test('[FILE-26] the list of files, the search and the storage have the old files', async (t) => {
  await shown(async (it) => {
    await it.succeeds(it.rockpool.readOlderFiles(it.pool.id));
    await world.time.pass(3_000);
    t.same([it.pool.files.length, it.pool.hasOlderFiles], [COUNT + 1, undefined]);
    t.equal(it.pool.backup?.files?.length, COUNT + 1);
    t.equal(await contentHash(it, firstId), hashOf(first));
  });
  const { hits } = await shown((it) => it.succeeds(it.rockpool.search({ words: 'first.jpg' })));
  t.match(hits, [{ entry: { id: firstId } }]);
  t.match(await shown((it) => it.succeeds(it.rockpool.storage())), {
    files: 2,
    bytes: first.length + 1,
  });
  t.equal(backedUp().length, COUNT + 1, 'nothing was uploaded again');
});

t.test('[FILE-26] a search for one id reads no other old file', async (t) => {
  await shown(async (it) => {
    const { hits } = await it.succeeds(it.rockpool.search({ entryIds: [firstId] }));
    t.match(hits, [{ entry: { id: firstId, name: 'first.jpg' } }]);
    await world.time.pass(3_000);
    t.equal(it.pool.hasOlderFiles, true);
  });
});

t.test('[FILE-26] a reply quotes an old file, and reads no other', async (t) => {
  await shown((it) => it.succeeds(it.rockpool.sendText(it.pool.id, 'this', { replyTo: firstId })));
  await shown((it) => {
    t.equal(stateOf(it, firstId), 'complete');
    t.same([it.pool.files.length, it.pool.backup?.files?.includes(firstId)], [2, true]);
  });
  await shown(async (it) => {
    await it.succeeds(it.rockpool.retract(it.pool.id, it.pool.entries.at(-1)?.id ?? ''));
  });
  await shown((it) => t.equal(stateOf(it, firstId), undefined));
});

t.test('[FILE-26] an old file is forwarded, though its offer was not read', async (t) => {
  await shown(async (it) => {
    const { entryIds } = await it.succeeds(it.rockpool.forward(it.pool.id, [firstId], it.pool.id));
    const [copy = ''] = entryIds;
    t.equal(await contentHash(it, copy), hashOf(first));
    await it.succeeds(it.rockpool.retract(it.pool.id, copy));
  });
});

t.test('[FILE-27] an old file is served to a member, though its offer is not read', async (t) => {
  await shown(async (it) => {
    const reader = member.open();
    await untilComplete(reader, firstId);
    t.equal(stateOf(it, firstId), undefined);
    await reader.stop();
  });
});

t.test(
  '[FILE-27] a file that is sent again keeps its row, and stays when the offer goes',
  async (t) => {
    await shown(async (it) => {
      const blobs = await owner.blobs.names();
      const id = await offer(it, fileOf('again.jpg', first, 'image/jpeg'));
      t.same(await owner.blobs.names(), blobs);
      await it.succeeds(it.rockpool.retract(it.pool.id, id));
      await world.time.pass(3_000);
      t.equal(await contentHash(it, firstId), hashOf(first));
      t.equal(it.pool.hasOlderFiles, true, 'only the offers of that content were read');
    });
  },
);

t.test('[FILE-26] [BKP-22] an old file that the backup has lost is uploaded again', async (t) => {
  const [lost] = backedUp();
  const name = Buffer.from(lost?.name ?? []).toString('hex');
  const losses = {
    dropped: (it: TestClient) => {
      const parts = [
        { account: it.openPool.self.user[1], kind: 'file', name: lost?.name, from: 0, to: 1 },
      ];
      return world.time.settled(
        namespacesOf(it.openPool).backup.components.service.askBackup(it.openPool.ref, 'drop', {
          v: 1,
          parts,
        } as never),
      );
    },
    'lost at a restart': () => backup.lose((it) => it.replaceAll('/', '').includes(name)),
  };
  for (const [how, lose] of Object.entries(losses)) {
    await shown<unknown>(lose);
    t.equal(backedUp().length, COUNT);
    await shown();
    t.equal(backedUp().length, COUNT + 1, how);
    await shown();
    await shown((it) => t.equal(stateOf(it, firstId), undefined, 'and is settled again'));
  }
});

t.test('[BKP-22] the list of 0.5.0 becomes rows, and the backup is not listed anew', async (t) => {
  const { rows } = owner.store;
  const [cursorKey = ''] = rowsIn(owner, '/stored/fileCursor');
  const read = (key: string) => {
    const row = decodeCbor(rows.get(key) ?? new Uint8Array(0), () => undefined, 4096);
    rows.delete(key);
    return row.ok ? (row.value as object) : {};
  };
  const streams = rowsIn(owner, '/stored/file/').map(read);
  const oldKey = cursorKey.replace(/fileCursor$/, 'files');
  rows.set(oldKey, encodeCbor({ ...read(cursorKey), streams, keys: new Uint8Array(0) }));
  const requests = backup.requests.length;
  await shown();
  t.same([rows.has(oldKey), rowsIn(owner, '/stored/file/').length], [false, COUNT + 1]);
  const looks = backup.requests
    .slice(requests)
    .map(({ body }) => Buffer.from(body).toString('latin1'));
  const ofFiles = looks.filter((it) => it.includes('kinds') && it.includes('file'));
  t.ok(ofFiles.length > 0 && ofFiles.every((it) => it.includes('cursor')));
  await shown((it) => t.equal(it.pool.hasOlderFiles, true));
});

t.test('[FILE-26] deleting an old file deletes it here and in the backup', async (t) => {
  await shown(async (it) => {
    await it.succeeds(it.rockpool.retract(it.pool.id, firstId));
    await world.time.pass(3_000);
    t.equal(it.pool.hasOlderFiles, true, 'and reads no other');
  });
  await shown();
  t.equal(rowsIn(owner, '/stored/file/').length, COUNT);
  t.equal(rowsIn(owner, '/root-').length, COUNT - 1);
  t.same([backedUp().length, (await owner.blobs.names()).length], [COUNT, 1]);
  t.equal(rowsIn(owner, '/settled/').filter((it) => it.startsWith('mark/')).length, COUNT - 1);
});

t.test('[FILE-26] [FILE-27] an agent leaves old files in the store too', async (t) => {
  owner.poolsSleep = false;
  t.teardown(() => void Object.assign(owner, { poolsSleep: true }));
  await visit(owner, async (it) => {
    await world.time.pass(30_000);
    t.match(it.pool, { hasOlderFiles: true, files: { length: 1 } });
    t.equal(it.engine.swarm.files().length, 1);
  });
});

t.test('[FILE-26] without the backup, old files stay in the store', async (t) => {
  await shown((it) => it.succeeds(it.rockpool.setBackup(it.pool.id, false)));
  await shown();
  await shown((it) => t.same([it.pool.files.length, it.pool.hasOlderFiles], [1, true]));
});

t.test('[FILE-26] a time limit deletes the files of offers that are not read', async (t) => {
  await shown((it) => it.succeeds(it.rockpool.setBackup(it.pool.id, true)));
  await shown();
  const [ofPool, rows] = [backedUp().length, rowsIn(owner, rowKeys.files).length];
  await shown(async (it) => {
    t.equal(it.pool.hasOlderFiles, true);
    it.rockpool.transfers();
    await world.time.pass(3_000);
    t.equal(it.rockpool.transfers().length, ofPool, 'the history has them until then');
    await it.succeeds(it.rockpool.setRules(it.pool.id, { keptDays: 7 }));
    await world.time.pass(60_000);
    t.same(
      it.rockpool.transfers().map(({ name }) => name),
      ['new.jpg'],
    );
  });
  t.equal(rowsIn(owner, rowKeys.files).length, rows - (ofPool - 1));
  t.same(
    [rowsIn(owner, '/root-'), rowsIn(owner, 'mark/').filter((it) => it.includes('/settled/'))],
    [[], []],
  );
});
