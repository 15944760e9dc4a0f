// What a device knows of the others, and what it does when they are away, behind or gone.
import { randomBytes } from 'node:crypto';
import { renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { ProgramTopic } from '@rockpool/client-core';
import { readFolderFrame } from '@rockpool/protocol/live';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import {
  countsOf,
  devicesOf,
  hasSecondCopy,
  needsWriter,
  pathsOf,
} from '../src/features/shared-folders/folder-facts.ts';
import { giveUp } from '../src/features/shared-folders/folder-past.ts';
import { freeFiles, waitForSecondCopy, want } from '../src/features/shared-folders/folder-waits.ts';
import { folderWarnings } from '../src/features/shared-folders/folder-warnings.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { holds, networkFor, pair, taskOf } from './kit/folder-pair.ts';

const othersOf = (it: TestDevice) => devicesOf(it.folders, it.folder);
const isCopied = (it: TestDevice) => hasSecondCopy(it.folders, it.folder);

const HINDRANCES: Record<string, (device: TestDevice, isOn: boolean) => unknown> = {
  'a full disk': (it, isOn) => {
    it.freeBytes = isOn ? 0 : undefined;
  },
  'a pause': (it, isPaused) => it.folder.change({ isPaused }),
};

for (const [name, hinder] of Object.entries(HINDRANCES)) {
  t.test(`[FOLD-13] a device is not up to date while another one has ${name}`, async (t) => {
    const { network, a, b } = await pair(t, { stays: '' });
    t.ok(isCopied(a));
    await hinder(b, true);
    a.write('new', '12345');
    // A paused device cannot tell what it lacks, and nobody guesses it.
    const lacks = name === 'a pause' ? undefined : { files: 1, bytes: 5 };
    const isTold = () =>
      a.folder.context.ledger.held('new') && isDeepStrictEqual(othersOf(a)[0]?.lacks, lacks);
    await until('a knows', () => isTold() === true && a.state === 'waiting');
    t.match(othersOf(a), [{ name: 'device 2', isConnected: true, inStepMs: Number }]);
    t.notOk(isCopied(a));
    const waiting = waitForSecondCopy(taskOf(a)).then(() => b.tree());
    await hinder(b, false);
    t.strictSame(await waiting, { new: '12345', stays: '' });
    await network.agree();
  });
}

t.test(
  '[FOLD-13] a paused device does not look at its disk, so it is no second copy',
  async (t) => {
    const { a, b } = await pair(t, { one: '1' });
    await b.folder.change({ isPaused: true });
    await until('a knows', () => a.state === 'waiting');
    t.notOk(isCopied(a));
    await b.folder.change({ isPaused: false });
    await until('b counts again', () => isCopied(a));
  },
);

t.test('[FOLD-13] nobody lacks a lost file whose name a directory has taken', async (t) => {
  const { network, a, b } = await pair(t, { 'name/old': '' });
  network.cut(a, b);
  rmSync(a.at('name'), { recursive: true });
  a.write('name', 'lost');
  b.write('name/new', '1');
  await until('a knows', () => a.folder.context.ledger.held('name')?.kind === 'file');
  await a.folders.leave(a.folder);
  rmSync(a.at('name'));
  await a.join({ isRecovering: true });
  network.connect(a, b);
  t.strictSame(await network.agree(), { name: '/', 'name/new': '1' });
  t.ok(isCopied(a));
});

t.test(
  '[FOLD-11] a batch that was replaced before it came leaves the device working',
  async (t) => {
    const { network, a, b } = await pair(t, { stays: '' });
    const topic = a.topic as ProgramTopic;
    const [onFrame, held] = [topic.onFrame.bind(topic), [] as { type: unknown; pass(): void }[]];
    topic.onFrame = (peer, body) => {
      const frame = readFolderFrame(body);
      held.push({ type: frame.ok && frame.value.type, pass: () => onFrame(peer, body) });
    };
    const has = (type: string) => held.some((it) => it.type === type);
    a.write('plan', '1');
    await until('b asks for the batch', () => has('get'));
    a.write('plan', '22');
    await until('a has replaced it', () => a.folder.context.ledger.held('plan')?.size === 2);
    for (const { pass } of held.splice(0)) pass();
    await until('b lists again', () => has('list') && !b.folder.isBusy);
    t.equal(b.state, 'working');
    topic.onFrame = onFrame;
    for (const { pass } of held) pass();
    t.strictSame(await network.agree(), { plan: '22', stays: '' });
  },
);

t.test('[FOLD-4] a new file does not replace the freed one whose name it takes', async (t) => {
  const { network, a, b } = await pair(t, { plan: 'freed' });
  await freeFiles(taskOf(a), 'plan');
  network.cut(a, b);
  for (const text of ['new', 'edited']) {
    a.write('plan', text);
    await until('a knows', () => a.folder.context.ledger.held('plan')?.size === text.length);
  }
  await want(taskOf(a), '');
  network.connect(a, b);
  t.strictSame(Object.values(await network.agree()), ['edited', 'freed']);
});

t.test('[FOLD-13] a lost file is lacked once, and only while the folder has it', async (t) => {
  const { a, b } = await pair(t, { same: '1', edited: '2', deleted: '3' });
  for (const name of ['same', 'edited', 'deleted']) rmSync(b.at(name));
  await until('b pauses', () => b.state === 'emptied');
  rmSync(a.at('deleted'));
  a.write('edited', 'new');
  const isTold = () => a.state === 'waiting' && a.folders.followings(a.folder)[0]?.progress;
  await until('b has answered', () => a.folder.context.ledger.counts.bytes === 4 && !!isTold());
  t.equal(othersOf(a)[0]?.lacks?.files, 2);
});

t.test('the report of a device that is away holds until a file changes here', async (t) => {
  const { network, a, b } = await pair(t, { stays: '' });
  network.cut(a, b);
  await until('a rests', () => a.state === 'alone');
  await a.start();
  await until('a rests', () => a.state === 'alone');
  t.match(othersOf(a), [{ isConnected: false, lacks: { files: 0 }, inStepMs: Number }]);
  t.notOk(isCopied(a), 'nobody knows whether it still has its disk');
  a.write('new', '123');
  await until('a has read it', () => a.folder.context.ledger.held('new') !== undefined);
  t.strictSame(
    othersOf(a).map(({ lacks }) => lacks),
    [undefined],
  );
  b.isRemoved = true;
  t.strictSame(othersOf(a), []);
});

t.test('names alone are no second copy, nor is what only a reader has changed', async (t) => {
  const { a, b } = await pair(t, {}, { wanted: [], isReadOnly: true });
  a.write('only', '1');
  await until('a knows', () => othersOf(a)[0]?.lacks?.files === 1 && a.state === 'upToDate');
  t.notOk(isCopied(a));
  b.write('private', '2');
  await t.rejects(waitForSecondCopy(taskOf(b)), { code: 'SHARED_FOLDER_ONLY_HERE' });
});

t.test('[FOLD-13] of two devices that free the same files at once, one keeps them', async (t) => {
  const files = { 'in/one': '1', 'in/two': '2' };
  const { a, b } = await pair(t, files);
  const { wanted } = taskOf(a).folder.settings;
  const results = await Promise.allSettled([a, b].map((it) => freeFiles(taskOf(it), 'in')));
  // A device that is refused keeps all files again, so the slower device may be allowed to free them.
  const refused = [a, b].filter((_, at) => results[at]?.status === 'rejected');
  t.ok(refused.length > 0, 'not both');
  for (const result of results)
    if (result.status === 'rejected') t.match(result.reason, { code: 'SHARED_FOLDER_NO_KEEPER' });
  for (const device of refused) {
    t.strictSame(taskOf(device).folder.settings.wanted, wanted, 'it wants all files again');
    await holds(device, { in: '/', ...files });
  }
});

t.test('[FOLD-13] files are freed only while another device keeps them', async (t) => {
  const files = { 'in/one': '1', 'in/two': '2', three: '3' };
  const { network, a, b } = await pair(t, files);
  const restore = await b.backUpStore();
  t.strictSame(await freeFiles(taskOf(b), 'in'), { files: 2, bytes: 2, keptFiles: 0 });
  await t.rejects(freeFiles(taskOf(a), 'in'), { code: 'SHARED_FOLDER_NO_KEEPER' });
  for (const path of ['in/new', 'four']) a.write(path, '4');
  await holds(b, { in: '/', three: '3', four: '4' });
  await want(taskOf(b), 'in/one');
  await holds(b, { in: '/', 'in/one': '1', three: '3', four: '4' });
  await b.stop();
  await restore();
  await b.start();
  network.connect(a, b);
  t.match(await network.agree(), files, 'an earlier store does not take them for deleted');
});

t.test('files that are not fetched move with their directory', async (t) => {
  const { a, b } = await pair(t, {}, { wanted: ['in/one'] });
  for (const path of ['in/one', 'in/deep/two']) a.write(path, path);
  await until(
    'the names arrive',
    () => pathsOf(b.folder, '').length === 4 && b.state === 'upToDate',
  );
  const plans = t.capture(b.folder.puller, 'plan', b.folder.puller.plan);
  t.same([countsOf(b.folder).neededFiles, plans().length], [0, 0], 'counting plans none of them');
  renameSync(b.at('in'), b.at('out'));
  await holds(a, { out: '/', 'out/one': 'in/one', 'out/deep': '/', 'out/deep/two': 'in/deep/two' });
  t.strictSame(b.folder.settings.wanted, ['out/one']);
});

t.test('files with equal content keep their own times when they are renamed', async (t) => {
  const { network, a, b } = await pair(t, {});
  const names = Array.from({ length: 70 }, (_, at) => at + 1);
  for (const name of names) {
    a.write(`in/${name}`, 'same');
    utimesSync(a.at(`in/${name}`), 0, name * 1000);
  }
  await network.agree();
  renameSync(a.at('in'), a.at('out'));
  await network.agree();
  t.strictSame(
    names.map((it) => statSync(b.at(`out/${it}`)).mtimeMs / 1e6),
    names,
  );
});

/** b announces a new `report` and `ghost`, and goes before their content has left. Then c joins. */
async function afterLostDevice(test: Parameters<typeof pair>[0]) {
  const { network, a, b } = await pair(test, { report: 'former' });
  await b.limits?.change({ up: 1 });
  for (const path of ['report', 'ghost']) b.write(path, randomBytes(100_000));
  await until('a knows', () => a.folder.context.ledger.lacked.files === 2);
  await b.stop();
  const c = await network.add();
  await c.join();
  network.connect(a, c);
  await until('c waits', () => c.folder.puller.problems.size === 2);
  return { network, a, b, c };
}

t.test('[FOLD-14] the version that exists counts again once the author is removed', async (t) => {
  const { network, a, b, c } = await afterLostDevice(t);
  b.isRemoved = true;
  await holds(c, { report: 'former' });
  await until('c warns', () => /give-up/.test(folderWarnings(c.folders, c.folder).join()));
  b.isRemoved = false;
  await b.start();
  await b.limits?.change({ up: 0 });
  network.connect(a, b);
  t.equal(Object.keys(await network.agree()).length, 3, 'the newer one is not lost if it turns up');
});

t.test('[FOLD-14] a person gives up content that nobody has, from any device', async (t) => {
  const { network, a, c } = await afterLostDevice(t);
  const rows = await giveUp(taskOf(c), '');
  t.strictSame(rows.map((it) => 'action' in it && it.action).sort(), ['removed', 'restored']);
  t.strictSame(await network.agree([a, c]), { report: 'former' });
});

t.test(
  '[FOLD-2] readers pass on the changes of expired keys, but not those of removed ones',
  async (t) => {
    const network = networkFor(t);
    const [a, reader, b, c] = [
      await network.add(),
      await network.add(),
      await network.add(),
      await network.add(),
    ];
    network.definition = { ...network.definition, writers: [a.user] };
    a.write('one', '1');
    for (const device of network.devices) await device.join();
    network.connect(a, reader);
    await network.agree([a, reader]);
    await a.stop();
    a.hasExpired = true;
    network.connect(reader, b);
    t.strictSame(await network.agree([reader, b]), { one: '1' });
    a.isRemoved = true;
    network.connect(reader, c);
    await until('c warns', () => /removed device/.test(folderWarnings(c.folders, c.folder).join()));
    await until('c rests', () => c.state !== 'working');
    t.strictSame([c.state, needsWriter(c.folders, c.folder), c.tree()], ['incomplete', true, {}]);
  },
);
