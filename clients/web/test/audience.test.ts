// Who gets a message, for every way of sending one.

import { globSync, readFileSync } from 'node:fs';
import { setImmediate as tick } from 'node:timers/promises';
import type { PoolView } from '@rockpool/client-core';
import t from 'tap';
import { openChatFor } from '../src/features/chats/open-chat-for.ts';
import { chatTraits } from '../src/features/chats/traits.ts';
import { sendRecording } from '../src/features/files/voice/send-recording.ts';
import { audiencesOf, forwardTo } from '../src/features/forwarding/send-forward.ts';
import type { PageStorage } from '../src/platform/adapters/borrowed-computer.ts';
import { audienceQuestion } from '../src/shell/composer/choose-audience.ts';
import { type Draft, Drafts } from '../src/shell/composer/draft.ts';
import { earlyTarget, earlyTexts } from '../src/shell/composer/early-texts.ts';
import type { Outbox } from '../src/shell/composer/outbox.ts';
import { passOnEarlyTexts } from '../src/shell/composer/use-early-texts.ts';
import { sendOrphanedRecording } from '../src/shell/composer/use-sending.ts';
import { setTraitSources } from '../src/shell/traits.ts';
import { plainDraft } from '../src/start/plain-draft.ts';
import {
  members,
  newDraft,
  newOutbox,
  newStorage,
  pool,
  pressSend,
  submitForm,
} from './send-kit.ts';

interface Page {
  readonly pool: PoolView;
  readonly outbox: Outbox;
  readonly draftOf: () => Draft;
}

interface Way {
  prepare?(draft: Draft): void;
  send(page: Page): unknown;
  readonly isPublic?: true;
  /** It takes the reply that the field is set to. */
  readonly replies?: true;
}

const file = new File(['tide'], 'a.txt');
const fromField = ({ pool, draftOf, outbox }: Page) => pressSend(draftOf(), outbox, pool);
const fromForm = (content: object) => (page: Page) =>
  submitForm(page, { text: 'When?', ...content });

const WAYS: Record<string, Way> = {
  text: { prepare: (draft) => draft.write('psst'), send: fromField, replies: true },
  file: {
    prepare: (draft) => draft.attach({ files: [file], folders: [] }),
    send: fromField,
    replies: true,
  },
  recording: {
    prepare: (draft) =>
      draft.setRecording({
        file: Promise.resolve(file),
        kept: undefined,
        stop() {},
        elapsedMs: () => 1,
      }),
    send: (page) =>
      sendRecording({ ...page, draft: page.draftOf() }, { close: (end) => end(), onEmpty() {} }),
    replies: true,
  },
  'recording of an ended page': {
    send: (page) =>
      sendOrphanedRecording(
        { id: 0, kind: 'file', poolId: 'pool', file, shareRead: 0, batch: { count: 1 } },
        { ...page, draft: page.draftOf() },
      ),
    replies: true,
  },
  forward: {
    async send(page) {
      const content = { text: 'Hi', forward: { poolId: 'other', entryIds: ['first'] } };
      await forwardTo((await audiencesOf([page.pool], page)) ?? [], content, page.outbox, () => {});
    },
  },
  'poll or event': {
    send: fromForm({ newPoll: { question: 'When?', options: ['a', 'b'] } }),
    isPublic: true,
  },
  'place or call to a call': { send: fromForm({}), isPublic: true },
};

let whispers = 0;

/** `after`: the last message is Ann's whisper. */
function open(way: Way, state: 'whispering' | 'after' | 'plain') {
  const whisper = { id: `w${whispers++}`, kind: 'text', author: members[1], whisperTo: members[0] };
  const shown = { ...pool, entries: state === 'plain' ? [] : [whisper] } as unknown as PoolView;
  const [draftOf, { outbox, nextCall }] = [newDraft(), newOutbox()];
  if (state === 'whispering') draftOf().whisper('ann');
  way.prepare?.(draftOf());
  return {
    draftOf,
    nextCall,
    page: () => ({ pool: shown, outbox: outbox(), draftOf }),
    /** Resolves with the audiences of all that the outbox has afterwards. */
    async after(step: () => unknown) {
      void step();
      await tick();
      return outbox().items.map(({ options }) => options?.whisperTo ?? 'everybody');
    },
  };
}

function question() {
  const asked = audienceQuestion.get();
  if (asked?.kind !== 'unanswered') throw new Error('the person is not asked');
  return asked;
}

for (const [name, way] of Object.entries(WAYS)) {
  t.test(`a ${name} goes to everybody without a question`, async (t) => {
    const { after, page } = open(way, 'plain');
    t.same(await after(() => way.send(page())), ['everybody']);
  });

  t.test(`a ${name} after a whisper goes to everybody only after a yes, and once`, async (t) => {
    const { after, page } = open(way, 'after');
    t.same(await after(() => way.send(page())), []);
    t.same(await after(question().cancel), []);
    t.same(await after(() => way.send(page())), []);
    const { sendToAll } = question();
    t.same(await after(() => [sendToAll(), sendToAll()]), ['everybody']);
  });

  if (way.isPublic) {
    t.test(`a ${name} is refused while the person whispers`, async (t) => {
      const { after, page } = open(way, 'whispering');
      t.same(await after(() => way.send(page())), []);
      t.equal(audienceQuestion.get()?.kind, 'refused');
      t.same(await after(() => audienceQuestion.get()?.cancel()), []);
    });
    continue;
  }

  t.test(`a whispered ${name} goes only to its reader`, async (t) => {
    const { page, draftOf, nextCall } = open(way, 'whispering');
    draftOf().reply('question');
    void way.send(page());
    const { whisperTo, replyTo } = Object((await nextCall()).args.at(-1));
    t.same([whisperTo, replyTo], ['ann', way.replies && 'question']);
  });

  t.test(`a ${name} can be made a whisper at the question`, async (t) => {
    const { after, page } = open(way, 'after');
    await after(() => way.send(page()));
    t.same(await after(() => question().whisperBack?.()), []);
    t.same(await after(() => way.send(page())), ['ann']);
  });
}

t.test('what was sent before its pool was there waits as a draft after a whisper', async (t) => {
  const sent = { userId: 'me', target: 'pool', text: 'one', sendId: 'id' };
  const typed = { userId: 'me', target: 'pool', text: 'two' };
  const others = [
    { ...sent, userId: 'ann' },
    { ...sent, target: 'later' },
  ];
  for (const [state, audiences, draft] of [
    ['plain', ['everybody'], 'two'],
    ['after', [], 'one\ntwo'],
  ] as const) {
    const { after, page, draftOf } = open({ send() {} }, state);
    const passOn = () => passOnEarlyTexts('me', [page().pool], page());
    earlyTexts.set([sent, typed, ...others]);
    earlyTarget.set('pool');
    passOn();
    t.same(earlyTexts.get(), [typed, ...others], 'the person is still typing');
    earlyTarget.set(undefined);
    t.same([await after(passOn), draftOf().text, earlyTexts.get()], [audiences, draft, others]);
  }
});

t.test('an early text replaces the draft that its field has shown, and no other', async (t) => {
  const early = { userId: 'me', target: 'pool', draft: 'Low', text: 'Low tide' };
  for (const [stored, changes, audiences, draft] of [
    ['Low', {}, [], 'Low tide'],
    ['Low', { text: '' }, [], ''],
    ['Low', { sendId: 'id' }, ['everybody'], ''],
    ['High', {}, [], 'High\nLow tide'],
    ['High', { sendId: 'id' }, ['everybody'], 'High'],
  ] as const) {
    const { after, page, draftOf } = open({ send() {} }, 'plain');
    draftOf().write(stored);
    earlyTexts.set([{ ...early, ...changes }]);
    const sent = await after(() => passOnEarlyTexts('me', [pool], page()));
    t.same([sent, draftOf().text], [audiences, draft]);
  }
});

t.test('an early text notifies the members whom it tags', async (t) => {
  const { page, nextCall } = open({ send() {} }, 'plain');
  earlyTexts.set([{ userId: 'me', target: 'pool', text: 'Come, @Ann', sendId: 'id' }]);
  passOnEarlyTexts('me', [pool], page());
  t.same(Object((await nextCall()).args.at(-1)).mentions, ['ann']);
});

t.test(
  'the stored screen shows only a draft that Send would send to everybody, and once',
  async (t) => {
    const shown = (change: (draft: Draft, storage: PageStorage) => void, lastSentMs = 0) => {
      const storage = newStorage();
      const draftOf = () => new Drafts(storage).of('me', 'pool', () => {});
      draftOf().write('Low');
      change(draftOf(), storage);
      return plainDraft(storage, 'pool', { userId: 'me', lastSentMs });
    };
    t.equal(
      shown(() => {}),
      'Low',
    );
    t.equal(
      shown((draft) => draft.to('ann').write('psst')),
      'Low',
    );
    t.equal(
      shown((draft) => draft.whisper('ann')),
      undefined,
    );
    t.equal(
      shown((draft) => draft.reply('question')),
      undefined,
    );
    t.equal(
      shown((draft) => draft.setEdit({ entryId: 'first', text: 'a', original: 'b' })),
      undefined,
    );
    t.equal(
      shown(() => {}, 1),
      undefined,
      'a text was sent after the draft was stored',
    );
    t.equal(
      shown((_, storage) => storage.setItem('rockpool-early/page', '[]')),
      undefined,
    );
  },
);

t.test('what was typed while a chat opened goes into that chat', async (t) => {
  const { page, draftOf } = open({ send() {} }, 'plain');
  setTraitSources({ poolTraits: [chatTraits], messageTraits: [] });
  const chat = { ...pool, chat: { partner: members[1] } } as unknown as PoolView;
  earlyTexts.set([{ userId: 'me', target: 'ann', text: 'Hello' }]);
  passOnEarlyTexts('me', [{ ...pool, id: 'shared' }, chat], {
    ...page(),
    draftOf: (id) => (id === chat.id ? draftOf() : newDraft()()),
  });
  t.equal(draftOf().text, 'Hello');
});

t.test('a forward that is made a whisper leaves the draft for everybody where it is', async (t) => {
  const way = WAYS['forward']!;
  const { after, page, draftOf } = open(way, 'after');
  const edit = { entryId: 'first', text: 'at 8', original: 'at 7' };
  draftOf().write('for all');
  draftOf().setEdit(edit);
  await after(() => way.send(page()));
  question().whisperBack?.();
  t.match(draftOf(), { whisperTo: 'ann', text: /^$/, edit });
  t.equal(draftOf().to(undefined).text, 'for all');
});

t.test('a text whose chat never opened gets its chat, or goes as a whisper', async (t) => {
  const early = { userId: 'me', target: 'ann', sharedId: 'pool', text: 'Hello', sendId: 'id' };
  const error = { code: 'STORE_FULL', message: '', remedy: '' } as const;
  for (const [started, audiences, waiting] of [
    [{ ok: true, value: { poolId: 'chat' } }, [], [early]],
    [{ ok: false, error }, ['ann'], []],
  ] as const) {
    const { after, page } = open({ send() {} }, 'plain');
    const startChat = t.captureFn(async (..._ids: string[]) => started);
    earlyTexts.set([early]);
    t.same(await after(() => openChatFor(early, { startChat }, page().outbox)), audiences);
    t.same([startChat.args(), earlyTexts.get()], [[['pool', 'ann']], waiting]);
  }
});

t.test('no other code sends a message, or names its audience by itself', async (t) => {
  const cwd = new URL('../src/', import.meta.url);
  const sends =
    /(rockpool|engine)\s*\.(sendText|offerFile|createPoll|sendPoll|planEvent|sendEvent|forward)\(|whisperTo: undefined/;
  const found = globSync('**/*.ts{,x}', { cwd }).filter((path) =>
    sends.test(readFileSync(new URL(path, cwd), 'utf8')),
  );
  t.same(found.sort(), [
    // The recording of a broadcast goes to those who could listen.
    'features/broadcasts/broadcast-dialog.tsx',
    // These three have forms that are about nothing but their audience.
    'features/hand-over/hand-over-dialog.tsx',
    'features/moderation/report-message.tsx',
    'features/moving-in/import-form.tsx',
    'shell/composer/outbox.ts',
    // An edit goes to those who have the message.
    'shell/composer/use-sending.ts',
  ]);
});
