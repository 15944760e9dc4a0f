// The events of programs that resume, with a simulated network and a view of few entries.

import { MemoryStore, TestWorld } from '@rockpool/client-core/testing';
import t, { type Test } from 'tap';
import type { PoolEvent } from '../src/agent/pool-events.ts';
import type { Update } from '../src/agent/report-entries.ts';
import { NAME_WAIT_MS } from '../src/agent/update-delay.ts';
import { eventInWords } from '../src/cli/event-words.ts';
import { EventJournal } from '../src/features/messages/event-journal.ts';
import { handlerOf } from './kit/request-handler.ts';

/** Ada owns the pool, and Ben's device is the agent. */
async function adaAndAgent(t: Test, { isNamed = true } = {}) {
  const world = new TestWorld();
  const ada = world.device().open(world.adminFragment);
  await ada.succeeds(ada.rockpool.createAccount());
  if (isNamed) await ada.succeeds(ada.rockpool.renameMe('Ada', 1));
  await ada.succeeds(ada.rockpool.createPool('Harbour'));
  const place = Object.assign(world.device(), { entriesShown: 10 });
  let ben = place.open(await ada.inviteFragment());
  await ben.succeeds(ben.rockpool.createAccount());
  await ben.succeeds(ben.rockpool.renameMe('Ben', 2));
  const settle = () => world.time.pass(10_000);
  await settle();
  let handle = await handlerOf(ben.rockpool, place, world.time);
  t.teardown(() => Promise.all([ada.stop(), ben.stop()]));
  const ask = async (
    request: { op: string; name: string },
    gone = new AbortController().signal,
  ) => {
    const answer = await handle(request, {
      gone,
      sendProgress() {},
      read: async () => new Uint8Array(),
    });
    return 'value' in answer ? answer.value : undefined;
  };
  const say = async (text: string) => {
    const { entryId = '' } = await ada.succeeds(ada.rockpool.sendText(ada.pool.id, text));
    await settle();
    return entryId;
  };
  /** The events that wait, in words. The last of `count` is not reported as handled. */
  const read = async (name: string, count = Number.POSITIVE_INFINITY) => {
    const [end, words] = [new AbortController(), [] as string[]];
    const reading = (async () => {
      for (let input = {}; words.length < count; ) {
        const answer = await ask({ op: 'resumedEvent', name, ...input }, end.signal);
        const { position, event } = answer as { position: number; event: PoolEvent };
        words.push(eventInWords(event, []).replace('Harbour  ', ''));
        input = { handled: position };
      }
    })();
    await settle();
    end.abort();
    await reading.catch((error) => t.equal(error, end.signal.reason));
    return words;
  };
  /** `withoutJournal` runs while only the engine does, as under an older version. */
  const restart = async (withoutJournal?: () => Promise<unknown>) => {
    if (withoutJournal !== undefined) {
      await ben.stop();
      ben = place.open();
      await withoutJournal();
    }
    await ben.stop();
    ben = place.open();
    handle = await world.time.settled(handlerOf(ben.rockpool, place, world.time));
    await settle();
  };
  const resume = (name: string) => world.time.settled(ask({ op: 'resume', name }));
  return { ada, pool: ada.pool.id, place, settle, ask, say, read, restart, resume };
}

t.test('each name goes on where it stopped, also after restarts of the agent', async (t) => {
  const { ada, pool, say, read, restart, resume, settle } = await adaAndAgent(t);
  await say('before');
  await resume('a');
  const first = await say('one');
  await resume('b');
  await say('two');
  await ada.succeeds(ada.rockpool.react(pool, first, '👍', true));
  await settle();
  t.same(await read('a', 2), ['[👍 1] Ada: one', 'Ada: two']);
  await restart();
  await resume('a');
  const rest = ['Ada: two', 'Ada reacts with 👍 to a message of Ada'];
  t.same(await read('a'), rest, 'the event that was not finished comes again');
  await restart();
  t.same([await read('a'), await read('b')], [[], rest]);
});

t.test('messages that have left the view, or were stored without a note, come once', async (t) => {
  const { say, read, restart, resume } = await adaAndAgent(t);
  await resume('a');
  const texts = Array.from({ length: 15 }, (_, at) => `${at}`);
  for (const text of texts) await say(text);
  await restart(() => say('unnoted'));
  await restart();
  t.same(
    await read('a'),
    [...texts, 'unnoted'].map((text) => `Ada: ${text}`),
  );
});

t.test('only the first message of a person without a name waits for one', async (t) => {
  const { ada, pool, ask, settle, resume } = await adaAndAgent(t, { isNamed: false });
  await resume('a');
  let input = {};
  const isPrompt = async (text: string) => {
    let hasCome = false;
    const next = ask({ op: 'resumedEvent', name: 'a', ...input }).then((answer) => {
      hasCome = true;
      input = { handled: (answer as { position: number }).position };
    });
    await ada.succeeds(ada.rockpool.sendText(pool, text));
    await ada.world.time.pass(NAME_WAIT_MS / 2);
    const wasPrompt = hasCome;
    await settle();
    await next;
    return wasPrompt;
  };
  t.same([await isPrompt('one'), await isPrompt('two')], [false, true]);
});

t.test('the text of a deleted message is neither kept nor passed on', async (t) => {
  const { ada, pool, place, say, read, resume, settle } = await adaAndAgent(t);
  await resume('a');
  await ada.succeeds(ada.rockpool.retract(pool, await say('a secret')));
  await settle();
  t.same(await read('a'), ['A message of Ada was deleted']);
  const rows = await place.store.list('agent/events/');
  t.same(
    rows.map(([, bytes]) => Buffer.from(bytes).includes('secret')),
    [false, false],
  );
});

t.test('a reader that is too far behind is told once, and other pools do not count', async (t) => {
  const store = new MemoryStore();
  const journal = await EventJournal.load(store, 3);
  const update = (pool: string, id: string) =>
    ({ kind: 'entry', pool: { id: pool }, entry: { id, kind: 'text', timeMs: 1 } }) as Update;
  const { signal } = new AbortController();
  await Promise.all([journal.open('slow', 0), journal.open('choosy', 0)]);
  const chosen = journal.next('choosy', (it) => it === 'wanted', signal);
  for (const id of ['0', '1', '2', '3', '4']) {
    await journal.add([update('other', id)], 0);
    await new Promise(setImmediate);
  }
  await journal.add([update('wanted', '5')], 0);
  t.equal((await chosen).note.entry, '5');
  const restarted = await EventJournal.load(store, 3);
  await t.rejects(
    restarted.next('slow', () => true, signal),
    { code: 'EVENTS_LOST' },
  );
  t.equal((await restarted.next('slow', () => true, signal)).note.entry, '3');
  t.equal((await store.list('agent/events/')).length, 3);
});
