import type { Entry } from '@rockpool/client-core';
import t from 'tap';
import { firstBanner } from '../src/shell/banners/ranked-banners.ts';
import { unansweredWhisper } from '../src/shell/composer/unanswered-whisper.ts';

t.test('of several notes, the one that asks most of the person is shown', async (t) => {
  const topics = ['unheard', 'onlyHere', 'deliveryOffer', 'entriesMissing'] as const;
  const banners = topics.map((topic) => ({ topic, content: topic }));
  t.equal(firstBanner([undefined, ...banners])?.topic, 'deliveryOffer');
  t.equal(firstBanner([undefined]), undefined);
});

t.test(
  'a whisper is unanswered until the person writes or the conversation moves on',
  async (t) => {
    const text = (fields: object = {}) =>
      ({ kind: 'text', author: { userId: 'ben' }, ...fields }) as Entry;
    const whisper = text({ author: { userId: 'ada' }, whisperTo: { userId: 'me' } });
    const after = (...later: Entry[]) =>
      unansweredWhisper({ entries: [text({ mine: true }), whisper, ...later], ignored: {} });
    t.equal(after(), whisper);
    t.equal(after(text(), text(), text(), text(), text({ kind: 'joined' })), whisper);
    t.equal(after(text(), text(), text(), text(), text()), undefined);
    t.equal(after(text({ mine: true })), undefined);
    const ada = { userId: 'ada', name: 'Ada', hue: 0, how: 'blocked' } as const;
    t.equal(unansweredWhisper({ entries: [whisper], ignored: { ada } }), undefined);
  },
);
