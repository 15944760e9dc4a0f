// What members may do in a shared folder, and what a device does with bad input from one.

import { existsSync, rmSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { acceptedChanges, DELETED, FOLDER } from '@rockpool/client-core/folders';
import { encodeCbor } from '@rockpool/protocol';
import {
  encodeFolderChanges,
  type FolderChange,
  folderIdOf,
  readAnnouncedFolders,
  readFolderBatch,
  readFolderChanges,
  readFolderFrame,
  readFolderPieces,
} from '@rockpool/protocol/live';
import { until } from '@rockpool/system/testing';
import fc from 'fast-check';
import t from 'tap';
import { countsOf, problemsOf } from '../src/features/shared-folders/folder-facts.ts';
import type { FolderTopic } from '../src/features/shared-folders/folder-topic.ts';
import { type TestDevice, treeOf } from './kit/folder-devices.ts';
import { holds, networkFor, pair } from './kit/folder-pair.ts';

const topicOf = (device: TestDevice) => device.topic as FolderTopic;
const signed = (device: TestDevice, changes: readonly FolderChange[]) =>
  topicOf(device).sign(device.folder, encodeFolderChanges(changes));

/** Has the device offer changes that it did not find on its disk. */
async function offer(device: TestDevice, changes: readonly FolderChange[]): Promise<void> {
  const { ledger } = device.folder.context;
  ledger.addBatch(await signed(device, changes), changes);
  ledger.touched.clear();
  await ledger.save(async () => {});
  topicOf(device).onStored(device.folder);
}

t.test(
  '[FOLD-1] [FOLD-2] changes pass through a member who may only read, and whose own count nowhere',
  async (t) => {
    const network = networkFor(t);
    const [a, reader, c] = [await network.add(), await network.add(), await network.add()];
    const open = network.definition;
    network.definition = { ...open, writers: [a.user, c.user] };
    t.notSame(folderIdOf(a.user, open), folderIdOf(a.user, network.definition));
    for (const device of network.devices) await device.join();
    network.connect(a, reader);
    network.connect(reader, c);
    for (const name of ['one', 'two']) a.write(name, name);
    const files = { one: 'one', two: 'two' };
    t.strictSame(await network.agree(), files);

    reader.write('one', 'by the reader');
    rmSync(reader.at('two'));
    await holds(reader, { ...files, one: 'by the reader' });
    await until('the change is seen', () => countsOf(reader.folder).unshared === 1);
    const deletion = [
      {
        ...DELETED,
        path: 'two',
        vector: a.folder.context.ledger.held('two')?.vector.map(([it]) => [it, 9] as const) ?? [],
      },
    ];
    const accepts = async (sender: TestDevice, batch: Uint8Array) =>
      Array.isArray(await acceptedChanges(topicOf(c).deps, c.folder.settings, sender.id, batch));
    const [byReader, byWriter] = [await signed(reader, deletion), await signed(a, deletion)];
    const read = readFolderBatch(byReader);
    t.notOk(await accepts(reader, byReader));
    t.notOk(await accepts(a, byReader));
    t.notOk(await accepts(reader, encodeCbor({ ...(read.ok && read.value), author: a.user })));
    t.ok(await accepts(reader, byWriter));
    a.isRemoved = true;
    t.notOk(await accepts(reader, byWriter), 'a reader does not vouch for a removed device');
    t.notOk(await accepts(a, byWriter), 'nor does that device itself');
    t.ok(await accepts(c, byWriter));
    a.isRemoved = false;

    await offer(reader, deletion);
    a.write('one', 'later');
    await holds(c, { ...files, one: 'later' });
    await until('the reader follows', () => reader.tree()?.['one'] === 'later');
    t.ok(Object.values(treeOf(reader.root)).includes('by the reader'), 'its change is kept');
    t.strictSame(a.tree(), c.tree());
  },
);

t.test('[FOLD-3] a batch with a path that leaves the folder is refused', async (t) => {
  const bad = [
    '',
    '/etc/x',
    '../x',
    'a/../../x',
    'a//b',
    'a/',
    '.',
    'a\0',
    '.rockpool/ignore',
    'a/.ROCKPOOL',
    'é'.repeat(128),
  ];
  const change = (path: string) => ({ ...FOLDER, path, vector: [[1, 1]] as const });
  for (const path of bad) t.notOk(readFolderChanges(encodeFolderChanges([change(path)])).ok, path);
  const { a, b } = await pair(t, {});
  b.write('../outside/secret', 'secret');
  const link = {
    ...change('in'),
    kind: 'link',
    data: Buffer.from('../outside').toString('hex'),
  } as const;
  await offer(a, [change('../escaped'), change('with it')]);
  await offer(a, [link]);
  await holds(b, { in: '-> ../outside' });
  await offer(a, [change('in/through')]);
  await until('it is a folder', () => b.tree()?.['in/through'] === '/');
  t.strictSame(treeOf(b.at('../outside')), { secret: 'secret' });
  t.notOk(existsSync(b.at('../escaped')) || existsSync(b.at('with it')));
});

t.test(
  '[FOLD-10] content with another hash is not written, and comes from another device',
  async (t) => {
    const { network, a, b } = await pair(t, { file: 'old' });
    b.onBulk = (frame) => {
      if (frame.includes('new text')) frame.write('bad', frame.indexOf('new text'));
    };
    a.write('file', 'new text');
    await until('b reports it', () => b.state === 'incomplete');
    t.match([problemsOf(b.folder), b.tree()], [[{ reason: 'unavailable' }], { file: 'old' }]);
    b.onBulk = () => {};
    const c = await network.add();
    await c.join();
    for (const other of [a, b]) network.connect(c, other);
    t.strictSame(await network.agree(), { file: 'new text' });
  },
);

t.test('a device is not up to date while changes that it knows of have not arrived', async (t) => {
  const { network, a, b } = await pair(t, {});
  let damaged = 0;
  b.onBulk = (frame) => {
    if (!frame.includes('new name')) return;
    frame.write('bad', frame.indexOf('new name'));
    damaged++;
  };
  a.write('new name', 'text');
  const states = new Set<string>();
  await until('it was asked for three times', () => {
    if (damaged > 0) states.add(b.state);
    return damaged >= 3;
  });
  t.strictSame([...states], ['working']);
  b.onBulk = () => {};
  t.strictSame(await network.agree(), { 'new name': 'text' });
});

t.test('changes come back from their encoding, and random bytes never throw', async (t) => {
  const content = fc.oneof(
    fc.constantFrom(DELETED, FOLDER),
    fc.record({
      kind: fc.constant('file' as const),
      size: fc.nat(),
      data: fc.stringMatching(/^[0-9a-f]{64}$/),
      isExecutable: fc.boolean(),
      modifiedMs: fc.nat(),
    }),
  );
  fc.assert(
    fc.property(
      content,
      fc.stringMatching(/^[a-zä ]{1,9}\/\w{1,9}$/),
      fc.nat(),
      (it, path, count) => {
        const changes = [{ ...it, path, vector: [[count, count]] as const }];
        const read = readFolderChanges(encodeFolderChanges(changes));
        return read.ok && isDeepStrictEqual(read.value, changes);
      },
    ),
  );
  const readers = [readFolderChanges, readFolderBatch, readFolderFrame, readAnnouncedFolders];
  const mark = [255, 255, 255, 254, 255, 255, 255, 254];
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      for (const read of readers) read(bytes);
      readFolderPieces(Uint8Array.of(...mark, ...bytes));
    }),
  );
  t.equal(readFolderPieces(new Uint8Array(24)), undefined, 'a block frame has no pieces');
});

t.test('a folder is offered only while a device that has it is online', async (t) => {
  const { a, b } = await pair(t, { note: 'text' });
  const offering = () => b.folders.offered().map(({ devices }) => devices);
  t.strictSame(offering(), [[a.id]]);
  await a.stop();
  t.strictSame(offering(), []);
  await a.start();
  await until('it is offered again', () => offering().length === 1);
});
