// What the next page does with the files of one that has ended.

import type { Rockpool } from '@rockpool/client-core';
import { stopAll, twoInAPool } from '@rockpool/client-core/testing';
import t from 'tap';
import { KeptFiles } from '../src/shell/composer/kept-files.ts';
import { SendQueue, unfinishedAlbums } from '../src/shell/composer/outbox.ts';
import { newStorage } from './send-kit.ts';

t.beforeEach(newStorage);

const never = () => new Promise<never>(() => {});
const files = (...names: string[]) => names.map((name) => new File([name], name));

/** A page sends three files, and stops for good in one of the engine's actions. */
async function interrupted(stopping: (engine: Rockpool) => Partial<Rockpool>, isWhisper = false) {
  const { world, a, b } = await twoInAPool();
  t.teardown(t.capture(Date, 'now', () => world.time.nowMs()).restore);
  const page = (id: string, engine = a.rockpool) =>
    new SendQueue(engine, new KeptFiles(engine, id));
  const other = a.pool.members.find(({ isMe }) => !isMe)?.userId ?? '';
  const first = page('first', { ...a.rockpool, ...stopping(a.rockpool) });
  const send = (queue: SendQueue, ...names: string[]) =>
    queue
      .outbox()
      .sendFiles({ poolId: a.pool.id, whisperTo: isWhisper ? other : undefined }, files(...names));
  const earlier = page('earlier');
  send(earlier, 'b');
  await a.until('an earlier file is sent', () => earlier.items.get().length === 0);
  await world.time.pass(1_000);
  send(first, 'a', 'b', 'c');
  await world.time.pass(5_000);
  const names = () => a.pool.entries.flatMap((it) => (it.kind === 'file' ? it.name : []));
  const kept = async () => await a.succeeds(a.rockpool.listOutgoing());
  return { world, a, b, next: page('next'), names, kept };
}

for (const isWhisper of [false, true]) {
  t.test(`files are sent once and in order${isWhisper ? ', as whispers' : ''}`, async (t) => {
    const { world, a, b, next, names, kept } = await interrupted(
      (engine) => ({ offerFile: (...args) => engine.offerFile(...args).then(never) }),
      isWhisper,
    );
    await a.until('the first is offered', () => names().length === 2);
    await world.time.settled(next.resume(async () => {}));
    await a.until('all are sent', () => next.items.get().length === 0);
    t.same(names(), ['b', 'a', 'b', 'c']);
    t.same(new Set(a.files.map(({ whisperTo }) => whisperTo !== undefined)), new Set([isWhisper]));
    await world.time.pass(1_000);
    t.same(await kept(), []);
    await stopAll(a, b);
  });
}

t.test('files without a copy are named, once their page has ended', async (t) => {
  const { world, a, b, next, names, kept } = await interrupted(() => ({
    keepOutgoingContent: never,
  }));
  const ended = Promise.withResolvers<void>();
  const resumed = next.resume(() => ended.promise);
  await world.time.pass(1_000);
  t.same(next.items.get(), []);
  ended.resolve();
  await world.time.settled(resumed);
  t.match(
    next.items.get(),
    ['a', 'b', 'c'].map((name) => ({ file: { name }, error: { message: /was closed/ } })),
  );
  t.same(names(), ['b']);
  for (const item of next.items.get()) next.outbox().drop(item);
  await world.time.pass(1_000);
  t.same(await kept(), []);
  await stopAll(a, b);
});

t.test('the first file is offered while the others are still copied', async (t) => {
  let copies = 0;
  const { a, b, names } = await interrupted((engine) => ({
    keepOutgoingContent: (...args) => (copies++ ? never() : engine.keepOutgoingContent(...args)),
  }));
  await a.until('the first is offered', () => names().length === 2);
  t.same(names(), ['b', 'a']);
  await stopAll(a, b);
});

t.test('attached files are copied before Send, and erased unless they are sent', async (t) => {
  t.capture(console, 'warn');
  const { world, a, b, placeB: device } = await twoInAPool();
  const engine: Rockpool = { ...b.rockpool, offerFile: never };
  const kept = new KeptFiles(engine, 'first');
  const attach = (all: readonly File[]) => world.time.settled(kept.keepAttached(b.pool.id, all));
  const rows = async () => {
    await world.time.pass(1_000);
    return (await device.store.list('outgoing')).length;
  };
  const changed = new File(['before'], 'changed.png', { type: 'image/png' });
  const [sent, unsent] = [[...files('a', 'b'), changed], files('unsent')];
  await attach([...sent, ...unsent, ...files('removed')]);
  t.equal(await rows(), 10, 'a note and a copy of each');
  await attach([...sent, ...unsent]);
  t.equal(await rows(), 8);

  for (const file of sent) file.arrayBuffer = never;
  changed.slice = () =>
    Object.assign(new Blob(), { arrayBuffer: () => Promise.reject(new Error()) });
  new SendQueue(engine, kept)
    .outbox()
    .sendFiles({ poolId: b.pool.id, whisperTo: undefined }, sent.toReversed());
  t.equal(await rows(), 7, 'the copy of a file that has changed is not sent');
  const next = new SendQueue(b.rockpool, new KeptFiles(b.rockpool, 'next'));
  await world.time.settled(next.resume(async () => {}));
  await b.until('the others are sent', () => next.items.get().length === 1);
  t.same(
    b.files.map(({ name }) => name),
    ['b', 'a'],
  );
  t.match(next.items.get(), [{ file: { name: 'changed.png' }, album: { count: 1 } }]);
  t.same(unfinishedAlbums.get(), [], 'a lost photo does not hold back the mark of its album');
  t.equal(await rows(), 1);
  await stopAll(a, b);
});

t.test(
  'a file is sent although the engine has failed to note Send, unless it is cancelled',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    const engine: Rockpool = { ...a.rockpool, offerFile: never };
    const first = new SendQueue(engine, new KeptFiles(engine, 'first'));
    const [poolId, attached] = [a.pool.id, files('sent', 'cancelled')];
    first.outbox().setAttached(poolId, attached);
    await world.time.pass(1_000);
    engine.keepOutgoing = (_, ...rest) => a.rockpool.keepOutgoing('', ...rest);
    first.outbox().sendFiles({ poolId, whisperTo: undefined }, attached);
    await world.time.pass(1_000);
    first.outbox().drop(first.items.get()[1]!);
    await world.time.pass(1_000);
    const next = new SendQueue(a.rockpool, new KeptFiles(a.rockpool, 'next'));
    await world.time.settled(next.resume(async () => {}));
    await world.time.pass(5_000);
    t.same([a.files.map(({ name }) => name), next.items.get()], [['sent'], []]);
    await stopAll(a, b);
  },
);

t.test('a file is sent although its page ends before the engine has heard of Send', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const engine = { ...a.rockpool };
  const first = new SendQueue(engine, new KeptFiles(engine, 'first')).outbox();
  const [poolId, whisperTo, attached] = [a.pool.id, b.view.me?.userId, files('a', 'b')];
  first.setAttached(poolId, attached);
  await world.time.pass(1_000);
  engine.keepOutgoing = never;
  first.sendFiles({ poolId, whisperTo }, [...attached, ...files('late')]);
  // The second page ends just as soon.
  void new KeptFiles(engine, 'second').orphanedBy('first');
  await world.time.pass(1_000);
  const next = new SendQueue(a.rockpool, new KeptFiles(a.rockpool, 'next'));
  // An open tab resumes at each note of another one.
  await world.time.settled(Promise.all([1, 2].map(() => next.resume(async () => {}))));
  await world.time.pass(5_000);
  t.same(
    a.files.map((it) => [it.name, it.whisperTo?.userId]),
    ['a', 'b'].map((name) => [name, whisperTo]),
  );
  t.match(next.items.get(), { length: 1, 0: { file: { name: 'late' }, error: Object } });
  t.equal((await placeA.store.list('outgoing')).length, 1);
  await stopAll(a, b);
});

t.test('a file that is moved after Send goes as it was', async (t) => {
  t.capture(console, 'warn');
  const { world, a, b } = await twoInAPool();
  const queue = new SendQueue(a.rockpool, new KeptFiles(a.rockpool, 'first'));
  const file = new File(['content'], 'moved');
  queue.outbox().setAttached(a.pool.id, [file]);
  await world.time.pass(1_000);
  queue.outbox().sendFiles({ poolId: a.pool.id, whisperTo: undefined }, [file]);
  file.slice = () => Object.assign(new Blob(), { arrayBuffer: () => Promise.reject(new Error()) });
  await a.until('it is done', () => queue.items.get().every(({ error }) => error));
  t.same(queue.items.get(), []);
  t.match(a.files, { length: 1, 0: { name: 'moved', size: 7 } });
  await stopAll(a, b);
});

t.test('a file is known by its id, and not by its content or the clock', async (t) => {
  const { world, a, b } = await twoInAPool();
  const pageOf = (id: string, engine = a.rockpool) =>
    new SendQueue(engine, new KeptFiles(engine, id));
  // An encoder gives other bytes each time, and a clock may be set back.
  const other = { name: 'a', size: 1, mediaType: '', read: async () => Uint8Array.of(1) };
  const offerFile: Rockpool['offerFile'] = (poolId, _file, options) =>
    a.rockpool.offerFile(poolId, other, options).then(never);
  t.capture(Date, 'now', () => world.time.nowMs() + 3_600_000);
  pageOf('first', { ...a.rockpool, offerFile })
    .outbox()
    .sendFiles({ poolId: a.pool.id, whisperTo: undefined }, files('a', 'b', 'b'));
  await a.until('the first is offered', () => a.files.length === 1);
  await world.time.pass(1_000);
  const next = pageOf('next');
  await world.time.settled(next.resume(async () => {}));
  await a.until('all are sent', () => next.items.get().length === 0);
  t.same(
    a.files.map(({ name }) => name),
    ['a', 'b', 'b'],
  );
  await stopAll(a, b);
});

t.test('a recording outlasts its page: sent once after Send, and offered before it', async (t) => {
  t.capture(console, 'warn');
  const { world, a, b, placeA } = await twoInAPool();
  const engine = { ...a.rockpool, offerFile: never };
  const first = new SendQueue(engine, new KeptFiles(engine, 'first')).outbox();
  const toAll = { poolId: a.pool.id, whisperTo: undefined };
  const options = { whisperTo: b.view.me?.userId ?? '' };
  const [running, discarded, sent] = files('running', 'discarded', 'sent').map((named) => {
    const kept = first.keepRecording(toAll, named);
    for (let slice = 0; slice < 12; slice++) kept?.add(new Blob([`${slice} `]));
    return kept;
  });
  first.keepRecording(toAll, new File([], 'empty'));
  running?.address({ ...toAll, ...options });
  await world.time.pass(1_000);
  discarded?.forget();
  const whole = '0 1 2 3 4 5 6 7 8 9 10 11 ';
  const file = new File([whole], 'sent');
  sent?.finish(file);
  first.sendFiles(toAll, [file]);
  await world.time.pass(1_000);
  const next = new SendQueue(a.rockpool, new KeptFiles(a.rockpool, 'next'));
  await world.time.settled(next.resume(async () => {}));
  await a.until('one is sent', () => a.files.length === 1 && next.items.get().length === 1);
  t.match(a.files, [{ name: 'sent', size: whole.length }]);
  const [left] = next.items.get();
  t.match(left, { file: { name: 'running' }, options, error: { message: /recording/ } });
  t.equal(left?.kind === 'file' && (await (left.file as File).text()), whole);
  if (left) next.outbox().drop(left);
  await world.time.pass(1_000);
  t.same(await placeA.store.list('outgoing'), []);
  await stopAll(a, b);
});

t.test('files are sent although the disk has no room for their copies', async (t) => {
  const error = { code: 'STORE_FULL', message: '', remedy: '' } as const;
  const { a, b, names } = await interrupted(() => ({
    keepOutgoingContent: async () => ({ ok: false, error }),
  }));
  await a.until('all are sent', () => names().length === 4);
  t.same(names(), ['b', 'a', 'b', 'c']);
  await stopAll(a, b);
});

t.test('leaving a pool erases the files that were not sent', async (t) => {
  const { world, a, b, placeB: device } = await twoInAPool();
  await b.succeeds(b.rockpool.keepOutgoing(b.pool.id, 'key', Uint8Array.of(1)));
  await b.succeeds(b.rockpool.keepOutgoingContent(b.pool.id, 'key', Uint8Array.of(2)));
  t.equal((await device.store.list('outgoing')).length, 2);
  await b.succeeds(b.rockpool.endMembership(b.pool.id, b.view.me?.userId ?? ''));
  await world.time.pass(60_000);
  t.same(await device.store.list('outgoing'), []);
  await stopAll(a, b);
});
