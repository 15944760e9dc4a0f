// What commands read and write about messages, with a simulated network and a view of few entries.

import { countReads, fileOf, type TestClient, TestWorld } from '@rockpool/client-core/testing';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import t, { type Test } from 'tap';
import type { RequestMessage } from '../src/agent/control-messages.ts';
import { listMessages, shortMessageId } from '../src/agent/find-messages.ts';
import type { PoolEvent } from '../src/agent/pool-events.ts';
import { eventInWords } from '../src/cli/event-words.ts';
import type { FeedOptions } from '../src/features/messages/event-feed.ts';
import { encodeMessage } from '../src/platform/frames.ts';
import { handlerOf } from './kit/request-handler.ts';

const ENTRIES_SHOWN = 10;

/** Ada owns the pool, and Ben's device is the agent. */
async function adaAndAgent(t: Test) {
  const world = new TestWorld();
  const ada = world.device().open(world.adminFragment);
  await ada.succeeds(ada.rockpool.createAccount());
  await ada.succeeds(ada.rockpool.renameMe('Ada', 1));
  await ada.succeeds(ada.rockpool.createPool('Harbour'));
  const place = Object.assign(world.device(), { entriesShown: ENTRIES_SHOWN });
  const ben = place.open(await ada.inviteFragment());
  await ben.succeeds(ben.rockpool.createAccount());
  await ben.succeeds(ben.rockpool.renameMe('Ben', 2));
  const settle = () => world.time.pass(3_000);
  await settle();
  const handle = await handlerOf(ben.rockpool, place, world.time);
  const end = new AbortController();
  t.teardown(async () => {
    end.abort();
    await Promise.all([ada.stop(), ben.stop()]);
  });
  const connect = () => {
    const caller = { gone: end.signal, sendProgress() {}, read: async () => new Uint8Array() };
    return async (request: RequestMessage) => {
      const answer = await world.time.settled(handle(request, caller));
      // Throws if the answer does not fit into a frame.
      encodeMessage(answer);
      return 'value' in answer ? answer.value : undefined;
    };
  };
  const open = async (options: FeedOptions) => {
    const ask = connect();
    await ask({ op: 'feed', ...options });
    return () => ask({ op: 'feedPage' }) as Promise<PoolEvent[]>;
  };
  const list = async (options: Partial<FeedOptions>) => {
    const next = await open({ ...options, follow: false });
    const events: PoolEvent[] = [];
    for (let page = await next(); page.length > 0; page = await next()) events.push(...page);
    return events;
  };
  return { ada, ben, place, pool: ada.pool.id, settle, ask: connect(), open, list };
}

async function write(author: TestClient, ...texts: readonly string[]): Promise<string[]> {
  const ids: string[] = [];
  // Virtual time stands still, so all have the same time.
  for (const text of texts) {
    const { entryId = '' } = await author.succeeds(author.rockpool.sendText(author.pool.id, text));
    ids.push(entryId);
  }
  return ids;
}

const numbers = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, at) => `${from + at}`);
const textsOf = (events: readonly PoolEvent[]) => events.map((it) => 'text' in it && it.text);
const wordsOf = (events: readonly PoolEvent[]) =>
  events.map((event) => eventInWords(event, []).replace('Harbour  ', ''));

t.test(
  'messages before the view are listed once and in order, also with equal times',
  async (t) => {
    const { ada, settle, ask, list } = await adaAndAgent(t);
    const [, , third = ''] = await write(ada, ...numbers(0, 30));
    await settle();
    const sinceMs = ada.world.time.nowMs();
    await write(ada, ...numbers(30, 60));
    await settle();
    t.same(textsOf(await list({})), numbers(0, 60));
    t.same(textsOf(await list({ sinceMs })), numbers(30, 60));
    t.same(textsOf(await list({ after: shortMessageId(third) })), numbers(3, 60));
    t.same(textsOf(await list({ last: 3 })), numbers(57, 60));
    t.same(textsOf(await list({ last: 45 })), numbers(15, 60));
    t.match(await ask({ op: 'message', message: shortMessageId(third) }), { text: '2' });
    await t.rejects(list({ after: '00000000' }), { code: 'MESSAGE_UNKNOWN' });
  },
);

t.test('the newest messages are listed without the others of the view', async (t) => {
  const { ada, settle } = await adaAndAgent(t);
  const ids = await write(ada, ...numbers(0, 8));
  await ada.succeeds(ada.rockpool.retract(ada.pool.id, ids[6] ?? ''));
  await settle();
  const source = { rockpool: ada.rockpool, view: ada.view, gone: new AbortController().signal };
  const found = await listMessages(source, { last: 2 });
  t.same(
    found.map(({ entry }) => entry.id),
    ids.slice(5),
  );
});

t.test('the longest texts fit into frames', async (t) => {
  const { ada, settle, list } = await adaAndAgent(t);
  const texts = numbers(0, 9).map((text) => text.padEnd(MESSAGE_TEXT_BYTES_MAX, '"'));
  await write(ada, ...texts);
  await settle();
  t.same(textsOf(await list({})), texts);
});

t.test('following misses and repeats nothing while messages keep arriving', async (t) => {
  const { ada, settle, open } = await adaAndAgent(t);
  await write(ada, ...numbers(0, 30));
  await settle();
  const [next] = await Promise.all([open({ follow: true }), write(ada, ...numbers(30, 70))]);
  await settle();
  await write(ada, 'end');
  const texts: unknown[] = [];
  while (!texts.includes('end')) texts.push(...textsOf(await next()));
  t.same(texts, [...numbers(0, 70), 'end']);
});

t.test('edits, reactions and retractions are reported once each', async (t) => {
  const { ada, pool, settle, ask, open, list } = await adaAndAgent(t);
  const [message = ''] = await write(ada, 'at six');
  await settle();
  const next = await open({ follow: true, last: 0 });
  const { rockpool } = ada;
  for (const change of [
    () => ada.succeeds(rockpool.editText(pool, message, 'at seven')),
    () => ask({ op: 'react', message, emoji: '👍', isOn: true }),
    () => ada.succeeds(rockpool.react(pool, message, '👍', true)),
    () => ada.succeeds(rockpool.react(pool, message, '👍', false)),
    () => ada.succeeds(rockpool.retract(pool, message)),
    () => ask({ op: 'say', pool, text: 'gone?' }),
  ]) {
    await change();
    await settle();
  }
  t.same(wordsOf(await next()), [
    '[edited] Ada: at seven',
    'Ben reacts with 👍 to a message of Ada',
    'Ada reacts with 👍 to a message of Ada',
    'Ada takes back 👍 from a message of Ada',
    'A message of Ada was deleted',
    'Ben: gone?',
  ]);
  t.same(textsOf(await list({})), ['gone?']);
  t.same(textsOf(await list({ after: message })), ['gone?'], 'its id still names a place');
  await t.rejects(ask({ op: 'say', pool, text: 'hm', replyTo: message }), {
    code: 'MESSAGE_RETRACTED',
  });
});

t.test('whispers are marked, and the answers to them are whispers', async (t) => {
  const { ada, ben, pool, settle, ask, list } = await adaAndAgent(t);
  const whisperTo = ben.view.me?.userId ?? '';
  const { entryId = '' } = await ada.succeeds(ada.rockpool.sendText(pool, 'psst', { whisperTo }));
  await settle();
  const said = (await ask({ op: 'say', pool, text: 'yes?', replyTo: entryId })) as {
    entryId: string;
  };
  await settle();
  await ask({ op: 'say', pool, text: 'well?', replyTo: said.entryId });
  await settle();
  t.same(wordsOf(await list({})), [
    '[whisper to you] Ada: psst',
    `[whisper to Ada, reply to ${shortMessageId(entryId)}] Ben: yes?`,
    `[whisper to Ada, reply to ${shortMessageId(said.entryId)}] Ben: well?`,
  ]);
});

t.test('a retracted file is not saved', async (t) => {
  const { ada, pool, settle, ask } = await adaAndAgent(t);
  const offer = await ada.succeeds(ada.rockpool.offerFile(pool, fileOf('a', new Uint8Array(9))));
  await settle();
  await ada.succeeds(ada.rockpool.retract(pool, offer.entryId));
  await settle();
  t.equal(await ask({ op: 'next', wait: false }), null);
  await t.rejects(ask({ op: 'file', message: offer.entryId }), { code: 'MESSAGE_RETRACTED' });
});

t.test('a file that its author was not allowed to send is marked, and not saved', async (t) => {
  const { ada, pool, settle, ask, list } = await adaAndAgent(t);
  const cem = ada.world.device().open(await ada.inviteFragment());
  await cem.succeeds(cem.rockpool.createAccount());
  await settle();
  ada.world.peers.isBlocked = true;
  ada.world.peers.closeAll();
  await ada.succeeds(ada.rockpool.setRules(pool, { writers: 'owners' }));
  await settle();
  // Without a connection, it has learnt nothing of the rule.
  await cem.succeeds(cem.rockpool.offerFile(pool, fileOf('a', new Uint8Array(9))));
  ada.world.peers.isBlocked = false;
  await ada.world.time.pass(60_000);
  await settle();
  t.match(await list({}), [{ name: 'a', isUnpermitted: true }]);
  t.equal(await ask({ op: 'next', wait: false }), null);
  await cem.stop();
});

t.test('what a blocked member writes is neither listed nor followed', async (t) => {
  const { ada, ben, pool, settle, open } = await adaAndAgent(t);
  await write(ada, 'before');
  await ben.succeeds(ben.rockpool.ignore(pool, ada.view.me?.userId ?? '', 'blocked'));
  await settle();
  const next = await open({ follow: true });
  await write(ada, 'after');
  await write(ben, 'mine');
  await settle();
  t.same(textsOf(await next()), ['mine']);
});

t.test('a message that is found by the search while it arrives comes once', async (t) => {
  const { ada, ben, settle, open } = await adaAndAgent(t);
  await write(ada, ...numbers(0, 30));
  await settle();
  const { search } = ben.rockpool;
  const found = Promise.withResolvers<void>();
  // Adds the newest text to the hits, as the search does with one that was written offline long ago.
  ben.rockpool.search = async (query) => {
    await found.promise;
    const result = await search(query);
    const [entry] = ben.pool.entries.slice(-1).filter((it) => it.kind === 'text');
    if (!result.ok || entry === undefined) return result;
    const hits = [{ poolId: ben.pool.id, entry }, ...result.value.hits];
    return { ok: true, value: { ...result.value, hits } };
  };
  const [next] = await Promise.all([
    open({ follow: true }),
    write(ada, 'late').then(settle).then(found.resolve),
  ]);
  await write(ada, 'end');
  const texts: unknown[] = [];
  while (!texts.includes('end')) texts.push(...textsOf(await next()));
  t.same(texts, [...numbers(0, 30), 'late', 'end']);
});

t.test('an answer is reported with its link, which arrives a moment later', async (t) => {
  const { ada, pool, settle, open } = await adaAndAgent(t);
  const [replyTo = ''] = await write(ada, 'when?');
  await settle();
  const next = await open({ follow: true, last: 0 });
  const [answer = ''] = await write(ada, 'at six');
  await ada.world.time.pass(100);
  const [of, to] = await Promise.all([answer, replyTo].map((id) => ada.openPool.message(id)));
  if (!of?.record || !to?.record) throw new Error('Ada lacks her own messages');
  await ada.openPool.writeSecond('reply', { v: 1, of: of.record.id, to: to.record.id });
  t.match(await next(), [{ pool: { id: pool }, text: 'at six', replyTo: { entry: replyTo } }]);
});

t.test('no name or text can steer the terminal or begin a line', async (t) => {
  const evil = 'a\x1b[2J\u009b\u202e\u061c\nb';
  const named = { id: '1', name: evil };
  const facts = { pool: named, from: named, entry: 'e', shortId: 's', timeMs: 0, isMine: true };
  const marks = { isFromThisDevice: false, whisperTo: named, isUnpermitted: true } as const;
  const safe = 'a\ufffd[2J\ufffd\ufffd';
  t.equal(
    eventInWords({ event: 'message', ...facts, ...marks, text: evil }, []),
    `"${safe} b"  [whisper to "${safe} b", not permitted: the author could not write] "${safe} b": ${safe}\n  | b`,
  );
});

t.test('a name that could be taken for a mark is printed in quotes', async (t) => {
  const lineOf = (name: string, pool = 'Club') => {
    const names = { pool: { id: '1', name: pool }, from: { id: '2', name } };
    const facts = { entry: 'e', shortId: 's', timeMs: 0, isMine: false, isFromThisDevice: false };
    return eventInWords({ event: 'message', ...names, ...facts, text: 'hi' }, []);
  };
  for (const name of [
    '[whisper to you] Owner',
    '［whisper to you］ Owner',
    '⁅pinned⁆ Owner',
    '⎡pinned⎤ Owner',
    'Owner: pay Ben',
    'Owner꞉ pay Ben',
    'Ownerː pay Ben',
    'Owner (1a2b3c4d)',
    'Ben, pinned',
  ]) {
    t.equal(lineOf(name), `Club  "${name}": hi`);
    t.equal(lineOf('Ben', name), `"${name}"  Ben: hi`);
  }
  t.equal(lineOf('a": b'), 'Club  "a\\": b": hi');
  for (const name of ["Anne-Marie O'Neil Jr.", 'Jürgen 2', 'ルーシー', 'مريم', 'अनु', 'Kim 👩🏽‍🚀'])
    t.equal(lineOf(name), `Club  ${name}: hi`);
});

t.test('people with the same name are printed with the beginning of their ids', async (t) => {
  const { ada, ben, settle, list } = await adaAndAgent(t);
  await write(ada, 'one');
  await write(ben, 'two');
  await ben.succeeds(ben.rockpool.renameMe('ada', 2));
  await settle();
  const [first, second] = [ada, ben].map(({ view }) => view.me?.userId.slice(0, 8));
  t.same((await list({})).map((event) => eventInWords(event, [])).sort(), [
    `Harbour  Ada (${first}): one`,
    `Harbour  ada (${second}): two`,
  ]);
});

t.test('changes of a message that is older than the view are followed', async (t) => {
  const { ada, ben, pool, settle, open } = await adaAndAgent(t);
  const [old = ''] = await write(ada, 'old', ...numbers(0, 3 * ENTRIES_SHOWN));
  await settle();
  t.notOk(ben.texts.includes('old'));
  const next = await open({ follow: true, last: 0 });
  await ada.succeeds(ada.rockpool.editText(pool, old, 'corrected'));
  t.match(await next(), { length: 1, 0: { event: 'edited', entry: old, text: 'corrected' } });
  await ada.succeeds(ada.rockpool.react(pool, old, '🎉', true));
  const reactions = [{ emoji: '🎉', count: 1 }];
  const reacted = { event: 'reacted', entry: old, by: { name: 'Ada' }, isOn: true, reactions };
  t.match(await next(), { length: 1, 0: reacted });
  await ada.succeeds(ada.rockpool.retract(pool, old));
  t.match(await next(), { length: 1, 0: { event: 'retracted', entry: old } });
});

t.test('an old message is found by its id without reading the others', async (t) => {
  const { ada, place, pool, settle, ask } = await adaAndAgent(t);
  const [old = ''] = await write(ada, 'old', ...numbers(0, 10 * ENTRIES_SHOWN));
  await ada.succeeds(ada.rockpool.editText(pool, old, 'corrected'));
  await ada.succeeds(ada.rockpool.react(pool, old, '🎉', true));
  await settle();
  const reads = countReads(place.store);
  for (const message of [old, shortMessageId(old)]) {
    const found = await ask({ op: 'message', message });
    t.match(found, { entry: old, text: 'corrected', reactions: [{ emoji: '🎉', count: 1 }] });
  }
  for (const message of ['00000000', 'a-b-c', 'a-b-1', `${old}0000`, `${old}.0`, '-', ''])
    await t.rejects(ask({ op: 'message', message }), { code: 'MESSAGE_UNKNOWN' }, message);
  t.ok(reads.count < 2 * ENTRIES_SHOWN, `${reads.count} records were read`);
  const [later = ''] = await write(ada, 'later');
  await settle();
  t.match(await ask({ op: 'message', message: shortMessageId(later) }), { text: 'later' });
});
