// What a person exports on one device is there again after an import on another.

import { encodeCbor } from '@rockpool/protocol';
import fc from 'fast-check';
import t from 'tap';
import { encodePart, type HistoryPart, readPart } from '../../src/features/archive/history-file.ts';
import { importInWords } from '../../src/features/archive/import-in-words.ts';
import { WholeHistory } from '../../src/features/archive/whole-history.ts';
import type { ArchivedFile, ArchiveReader, BoardUpdate } from '../../src/index.ts';
import { act, say, userOf } from '../../testing/conversation.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import {
  fileOf,
  stopAll,
  type TestClient,
  type TestDevice,
  textsOf,
  twoInAPool,
} from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

type Contents = Map<string, Uint8Array>;

async function exported(client: TestClient): Promise<Contents> {
  const { files } = await client.succeeds(client.rockpool.exportPools());
  const contents: Contents = new Map();
  for (const { path, content } of files) {
    const pieces: Uint8Array[] = [];
    for await (const piece of content()) pieces.push(piece);
    contents.set(path, new Uint8Array(Buffer.concat(pieces)));
  }
  return contents;
}

function readerOf(bytes: Uint8Array): ArchiveReader {
  let at = 0;
  return {
    read: async (length) => {
      const piece = bytes.slice(at, at + length);
      at += piece.length;
      return piece;
    },
    close: async () => {},
  };
}

const archiveOf = (contents: Contents): readonly ArchivedFile[] =>
  [...contents].map(([path, bytes]) => {
    return { path, size: bytes.length, open: async () => readerOf(bytes) };
  });

const textAt = (contents: Contents, path: string) =>
  Buffer.from(contents.get(path) ?? []).toString();
const words = ({ pool }: TestClient) =>
  pool.entries.map((entry) => [entry.kind, entry.author.name, 'text' in entry ? entry.text : '']);

t.test('an export has edits, answers, reactions and whispers as text', async (t) => {
  const { a, b } = await twoInAPool();
  const question = await say(a, 'When?');
  await act(a, (it, pool) => it.editText(pool, question, '<i>Where?</i>'));
  const answer = await say(b, 'Here', { replyTo: question });
  await act(a, (it, pool) => it.react(pool, answer, '👍', true));
  await say(b, 'Not really', { whisperTo: userOf(a) });
  const contents = await exported(a);
  t.match(JSON.parse(textAt(contents, 'Harbour/messages.json')).messages.slice(-3), [
    { id: question, text: '<i>Where?</i>', versions: [{ text: 'When?' }, {}] },
    { text: 'Here', replyTo: question, reactions: [{ emoji: '👍', userIds: [userOf(a)] }] },
    { text: 'Not really', whisperTo: { id: userOf(a) } },
  ]);
  const html = textAt(contents, 'Harbour/messages.html');
  t.match(html, /edited.*👍 1.*<blockquote>.*&#60;i&#62;Where.*whispered to/s);
  t.notMatch(html, '<i>');
  await stopAll(a, b);
});

t.test('an export does not look up the recent messages that replies quote', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  let replyTo = await say(a, 'reply 0');
  for (let at = 1; at <= 5; at++) replyTo = await say(a, `reply ${at}`, { replyTo });
  const lists = t.capture(placeA.store, 'list', placeA.store.list);
  const html = textAt(await exported(a), 'Harbour/messages.html');
  t.same(html.match(/(?<=reply )\d(?=<.bdi><.blockquote>)/g), ['0', '1', '2', '3', '4']);
  const lookups = lists.args().filter(([prefix]) => !prefix.startsWith('record'));
  t.same(lookups, []);
  await stopAll(a, b);
});

t.test('an export reads a history once, and again only if it is too long to keep', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await b.stop();
  const texts = Array.from({ length: 250 }, (_, at) => `message ${at}`);
  await world.time.settled(Promise.all(texts.map((text) => a.rockpool.sendText(a.pool.id, text))));
  const { files } = await a.succeeds(a.rockpool.exportPools());
  const lists = t.capture(placeA.store, 'list', placeA.store.list);
  const read = async () => {
    const reads: boolean[] = [];
    let all = '';
    for (const { path, content } of files.filter(({ path }) => path.startsWith('Harbour/'))) {
      for await (const piece of content()) all += Buffer.from(piece).toString('latin1');
      reads.push(lists().length > 0 === path.endsWith('.html'));
    }
    t.same(reads, [true, true, true], 'only the first file reads the store');
    return all.match(/message 249/g)?.length ?? 0;
  };
  t.equal(await read(), 3);
  await act(a, (it, pool) => it.retract(pool, a.pool.entries.at(-1)?.id ?? ''));
  t.equal(await read(), 0, 'saving it again leaves out what was deleted');

  const history = new WholeHistory(a.openPool.logs, a.openPool.entries);
  const withLimit = async (bytes?: number) => {
    await Array.fromAsync(history.readEntries(bytes));
    lists();
    const all = [await Array.fromAsync(history.entries()), await Array.fromAsync(history.wires())];
    return { all, hasRead: lists().length > 0 };
  };
  t.same(await withLimit(50_000), { all: (await withLimit()).all, hasRead: true });
  await a.stop();
});

t.test('an import stores the records of many parts together', async (t) => {
  withoutDefaults(t);
  const { world, a, b, placeB } = await twoInAPool();
  await b.stop();
  const texts = Array.from({ length: 250 }, (_, at) => `message ${at}`);
  await world.time.settled(Promise.all(texts.map((text) => a.rockpool.sendText(a.pool.id, text))));
  const contents = await exported(a);
  await a.stop();
  const to = placeB.open();
  await to.until('opened', () => to.view.pools.length === 1);
  const writes = t.capture(placeB.store, 'write', placeB.store.write);
  t.match(await to.succeeds(to.rockpool.importPools(archiveOf(contents))), { messages: 250 });
  const withRecords = writes.args().filter(([rows]) => rows.some(([key]) => /^record\//.test(key)));
  t.equal(withRecords.length, 1);
  await to.stop();
});

t.test(
  'an export tells equal names apart, plays audio, and marks what was not permitted',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    for (const client of [a, b]) await act(client, (it) => it.renameMe('Kim', 1));
    for (const type of ['audio/ogg', 'audio/mpegurl']) {
      const file = fileOf(type.slice(6), randomBytes(9), type);
      await a.succeeds(a.rockpool.offerFile(a.pool.id, file));
    }
    await act(a, (it, pool) => it.setRules(pool, { writers: 'owners' }));
    await world.time.settled(b.openPool.write('text', { v: 1, text: 'anyway' }));
    await world.time.pass(1_000);
    const contents = await exported(a);
    const html = textAt(contents, 'Harbour/messages.html');
    for (const client of [a, b]) t.match(html, `<b><bdi>Kim (${userOf(client).slice(0, 8)})</bdi>`);
    t.same(html.match(/<audio.*?>/g), ['<audio controls preload="none" src="files/ogg">']);
    t.match(html.match(/not permitted.*/g), { length: 1, 0: /anyway/ });
    const { messages } = JSON.parse(textAt(contents, 'Harbour/messages.json'));
    t.has(messages.at(-1), { text: 'anyway', isUnpermitted: true });
    await stopAll(a, b);
  },
);

t.test('an export has polls with their answers, and names stay text', async (t) => {
  const { world, a, b } = await twoInAPool();
  await act(a, (it) => it.renameMe('Ada', 1));
  await act(b, (it) => it.renameMe('<i>Ben', 1));
  const asked = { question: '<i>When?', options: ['<i>Friday', 'Saturday', 'Sunday'] };
  const { entryId } = await a.succeeds(
    a.rockpool.createPoll(a.pool.id, { ...asked, isMultiple: true }),
  );
  await world.time.pass(1_000);
  await act(a, (it, pool) => it.vote(pool, entryId, [0]));
  await act(b, (it, pool) => it.vote(pool, entryId, [0, 2]));
  await act(a, (it, pool) => it.closePoll(pool, entryId));
  const contents = await exported(a);
  const ada = { id: userOf(a), name: 'Ada' };
  const ben = { id: userOf(b), name: '<i>Ben' };
  const { messages } = JSON.parse(textAt(contents, 'Harbour/messages.json'));
  t.strictSame(messages.find(({ id }: { id: string }) => id === entryId).poll, {
    question: '<i>When?',
    options: [
      { text: '<i>Friday', votes: 2, voters: [ada, ben] },
      { text: 'Saturday', votes: 0, voters: [] },
      { text: 'Sunday', votes: 1, voters: [ben] },
    ],
    isMultiple: true,
    isClosed: true,
    voterCount: 2,
  });
  const html = textAt(contents, 'Harbour/messages.html');
  t.match(html, /closed poll · several answers.*&#60;i&#62;When\?/);
  t.same(html.replace(/<\/?bdi>/g, '').match(/(?<=<li>).*?(?=<\/li>)/g), [
    '&#60;i&#62;Friday (2): Ada, &#60;i&#62;Ben',
    'Saturday (0)',
    'Sunday (1): &#60;i&#62;Ben',
  ]);
  t.notMatch(html, '<i>');
  await stopAll(a, b);
});

const NOTHING = {
  messages: 0,
  files: 0,
  present: 0,
  refusedMessages: 0,
  refusedFiles: 0,
  foreignPools: 0,
  damagedPools: 0,
};

t.test('an export keeps the whiteboard', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  await act(b, (it, pool) => it.changeBoard(pool, [Uint8Array.of(1, 2)]));
  const contents = await exported(a);
  await stopAll(a, b);
  const again = world.device(placeA.authenticator).open();
  await again.succeeds(again.rockpool.signIn());
  await again.until('the pool is there', () => again.view.pools.length === 1);
  await again.succeeds(again.rockpool.importPools(archiveOf(contents)));
  const updates: BoardUpdate[] = [];
  const ignore = () => {};
  const events = { onRead: ignore, onViewers: ignore, onClosed: ignore };
  const onUpdates = (some: readonly BoardUpdate[]) => updates.push(...some);
  await again.succeeds(again.rockpool.openBoard(again.pool.id, { ...events, onUpdates }));
  await world.time.pass(1_000);
  t.same(
    updates.map(({ update }) => [...update]),
    [[1, 2]],
  );
  await again.stop();
});

t.test('a device that lost its storage gets everything back from an export', async (t) => {
  // The export must be the only copy from which the new device can get anything.
  withoutDefaults(t);
  const { world, placeA, a, b } = await twoInAPool();
  await b.succeeds(b.rockpool.renameMe('Ben <b>', 20));
  await a.succeeds(a.rockpool.renameMe('Mia', 10));
  await b.sendText('from somebody who is removed later');
  await a.sendText('kept & <script>alert(1)</script>');
  await a.sendText('taken back');
  const content = randomBytes(700_000);
  await b.succeeds(b.rockpool.offerFile(b.pool.id, fileOf('../plan?.pdf', content)));
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('same again.pdf', content)));
  await a.until('all came', () => a.texts.length === 3 && a.files.length === 2);
  await a.until('whole', () => a.files.every(({ transfer }) => transfer.state === 'complete'));
  const retracted = a.pool.entries.find(
    (entry) => entry.kind === 'text' && entry.text === 'taken back',
  );
  await a.succeeds(a.rockpool.retract(a.pool.id, retracted?.id ?? ''));
  await a.until('gone', () => a.texts.length === 2);
  await a.succeeds(a.rockpool.endMembership(a.pool.id, b.view.me?.userId ?? ''));
  await a.until('removed', () => a.pool.members.length === 1);
  await b.stop();

  const before = words(a);
  const contents = await exported(a);
  t.same(
    [...contents.keys()],
    [
      'Harbour/messages.html',
      'Harbour/messages.json',
      'Harbour/files/__plan_.pdf',
      'Harbour/history.rockpool',
    ],
  );
  const html = textAt(contents, 'Harbour/messages.html');
  t.match(html, 'kept &#38; &#60;script&#62;');
  t.match(html, '<a href="files/__plan_.pdf">');
  t.notMatch(html, /<script|<b>Ben <b>|taken back/);
  t.match(JSON.parse(textAt(contents, 'Harbour/messages.json')), { pool: { name: 'Harbour' } });
  await a.stop();

  const again = world.device(placeA.authenticator).open();
  await again.succeeds(again.rockpool.signIn());
  await again.until('the pool is there', () => again.view.pools.length === 1);
  t.same(again.texts, []);
  const report = await again.succeeds(again.rockpool.importPools(archiveOf(contents)));
  t.same(report, { ...NOTHING, messages: 2, files: 1 });
  t.same(words(again), before);
  t.equal(again.pool.name, 'Harbour');
  t.equal(again.pool.unread, 0, 'nothing of it is new to the person');
  t.ok(again.files.every(({ transfer }) => transfer.state === 'complete'));
  const opened = await again.succeeds(
    again.rockpool.openFile(again.pool.id, again.files[0]?.id ?? ''),
  );
  t.same(Buffer.from(await opened.read(0, content.length)), content);

  const second = await again.succeeds(again.rockpool.importPools(archiveOf(contents)));
  t.match(second, { ...NOTHING, present: report.messages + 1 }, 'a second import adds nothing');
  await again.stop();
});

t.test('imported notes are restored, and wait for no device', async (t) => {
  // The export must be the only copy from which the new device can get anything.
  withoutDefaults(t);
  const { world, placeA, a, b } = await twoInAPool();
  await a.succeeds(a.rockpool.sendText(a.ownPool.id, 'a note'));
  await a.sendText('a message');
  const contents = await exported(a);
  await stopAll(a, b);
  const again = world.device(placeA.authenticator).open();
  await again.succeeds(again.rockpool.signIn());
  await again.until('the pool is there', () => again.view.pools.length === 1);
  await again.succeeds(again.rockpool.importPools(archiveOf(contents)));
  t.same([textsOf(again.ownPool), again.texts], [['a note'], ['a message']]);
  t.same([again.ownPool.delivery, again.pool.delivery], [undefined, undefined]);
  await again.stop();
});

t.test('what is damaged, forged or foreign is refused and counted', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  for (const text of ['one', 'two', 'three']) await a.sendText(text);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('a.txt', randomBytes(1000))));
  const contents = await exported(a);
  await a.stop();
  await b.stop();
  const lost = async () => {
    const client = world.device(placeA.authenticator).open();
    await client.succeeds(client.rockpool.signIn());
    await client.until('open', () => client.view.pools.length === 1);
    return client;
  };
  const history = contents.get('Harbour/history.rockpool') ?? new Uint8Array();
  const changed = (path: string, bytes: Uint8Array) =>
    archiveOf(new Map(contents).set(path, bytes));

  const forged = await lost();
  const bytes = history.slice();
  bytes[Buffer.from(history).indexOf('two')] = 'T'.charCodeAt(0);
  const other = await forged.succeeds(
    forged.rockpool.importPools(changed('Harbour/history.rockpool', bytes)),
  );
  t.ok(other.refusedMessages > 0);
  t.notOk(forged.texts.some((text) => /t?wo/i.test(text)));
  await forged.stop();

  const cut = await lost();
  const half = changed('Harbour/history.rockpool', history.slice(0, -20));
  t.match(await cut.succeeds(cut.rockpool.importPools(half)), { damagedPools: 1 });
  t.same(cut.texts, [], 'one part had all records');
  const later = encodeCbor({ kind: 'pool', v: 2 });
  const newer = changed('Harbour/history.rockpool', Uint8Array.of(0, 0, 0, later.length, ...later));
  t.equal(
    importInWords(await cut.succeeds(cut.rockpool.importPools(newer))),
    'Imported 0 messages. A newer version has exported 1 pool: update Rockpool, and import again.',
  );
  const swapped = changed('Harbour/files/a.txt', randomBytes(1000));
  t.match(await cut.succeeds(cut.rockpool.importPools(swapped)), { refusedFiles: 1, files: 0 });
  t.same(cut.texts, ['one', 'two', 'three']);
  t.equal(await cut.failureOf(cut.rockpool.importPools([])), 'IMPORT_NOTHING');
  await cut.stop();

  const stranger = placeB.open();
  await stranger.until('open', () => stranger.view.pools.length === 1);
  await stranger.succeeds(
    stranger.rockpool.endMembership(stranger.pool.id, stranger.view.me?.userId ?? ''),
  );
  await stranger.until('left', () => stranger.view.pools.length === 0);
  const refused = await stranger.succeeds(stranger.rockpool.importPools(archiveOf(contents)));
  t.same(refused, { ...NOTHING, foreignPools: 1 });
  await stranger.stop();
});

t.test('a history file that is random or cut is refused, and never throws', async (t) => {
  const part: HistoryPart = { kind: 'records', records: [{ record: randomBytes(300) }] };
  const whole = encodePart(part);
  t.match(await readPart(readerOf(whole)), { kind: 'records' });
  await fc.assert(
    fc.asyncProperty(
      fc.uint8Array({ maxLength: 400 }),
      fc.nat(whole.length - 1),
      async (bytes, at) => {
        const read = await readPart(readerOf(bytes));
        const cut = await readPart(readerOf(whole.slice(0, at)));
        return read === undefined && cut === undefined;
      },
    ),
  );
});

t.test('what a device wrote with its former keys is restored', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  await b.stop();
  await a.sendText('before');
  const former = a.view.me?.deviceId;
  world.cluster.accountsClusterVersion = 3;
  world.time.jump(61 * 24 * 3600 * 1000);
  await a.until('it has new keys', () => a.view.me?.deviceId !== former, 24 * 3600 * 1000);
  await a.sendText('after');
  const contents = await exported(a);
  await a.stop();
  const again = world.device(placeA.authenticator).open();
  await again.succeeds(again.rockpool.signIn());
  await again.until('the pool is there', () => again.view.pools.length === 1);
  t.match(await again.succeeds(again.rockpool.importPools(archiveOf(contents))), {
    refusedMessages: 0,
  });
  t.same(again.texts, ['before', 'after']);
  await again.stop();
});

t.test('an export has the messages and files that are too old for the view', async (t) => {
  // The export must be the only copy from which the new device can get anything.
  withoutDefaults(t);
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await b.stop();
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('old.txt', randomBytes(9))));
  const texts = Array.from({ length: 250 }, (_, at) => `message ${at}`);
  await world.time.settled(Promise.all(texts.map((text) => a.rockpool.sendText(a.pool.id, text))));
  const whole = await exported(a);
  await a.stop();
  const openNarrow = async (place: TestDevice) => {
    place.entriesShown = 20;
    const client = place.open();
    await client.until('opened', () => client.view.pools.length === 1);
    return client;
  };
  const from = await openNarrow(placeA);
  const contents = await exported(from);
  await from.stop();
  t.same([...contents.keys()], [...whole.keys()]);
  const { messages } = JSON.parse(textAt(contents, 'Harbour/messages.json'));
  t.match(messages, [{ kind: 'joined' }, { name: 'old.txt' }, ...texts.map((text) => ({ text }))]);
  const to = await openNarrow(placeB);
  const report = await to.succeeds(to.rockpool.importPools(archiveOf(contents)));
  t.same(report, { ...NOTHING, messages: texts.length, files: 1 });
  await world.time.pass(100);
  t.same([to.texts, to.pool.unread], [texts.slice(-20), 0]);
  await to.stop();
});
