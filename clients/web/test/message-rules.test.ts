import type { MemberView, PoolView } from '@rockpool/client-core';
import t from 'tap';
import { tagOffers } from '../src/shell/composer/tag-offers.ts';
import { rowFacts } from '../src/shell/conversation/row-facts.ts';
import { namesInWords } from '../src/shell/message/people-in-words.ts';
import { taggedIn } from '../src/shell/message/tags.ts';
import type { Message } from '../src/shell/rights.ts';

function member(userId: string, name: string, more: Partial<MemberView> = {}): MemberView {
  return { userId, name, role: 'member', isMe: false, ...more } as MemberView;
}
const me = member('me', 'Mia', { isMe: true });
const owner = member('owner', 'Zoë Lee', { role: 'owner' });
const ann = member('ann', 'Ann');
const members = [me, owner, ann, member('ann2', 'ann'), member('lee', 'Ann Lee')];

function message(author: MemberView, more: object = {}): Message {
  return { kind: 'text', text: 'x', author, mine: author.isMe, ...more } as unknown as Message;
}

t.test('a tag notifies the longest name, but not from code or an address', async (t) => {
  const tagged = (text: string, ...chosen: string[]) => taggedIn(text, members, chosen).join();
  t.equal(tagged('hi @ann lee, **@Mia**'), 'lee,me');
  t.equal(tagged('@Annette, mia@ann.org, https://a.org/@Mia `@all`\n```\n@Mia\n```'), '');
  t.equal(tagged('@Ann'), 'ann,ann2');
  t.equal(tagged('@Ann', 'ann2'), 'ann2', 'of two with one name, the chosen one');
  t.equal(tagged('@all', 'ann2'), 'me,owner,ann,ann2,lee');
  t.equal(tagged('nobody', 'ann2'), '');
});

t.test('in scripts without spaces, a word may follow the name directly', async (t) => {
  const people = ['สมชาย', '太郎', 'Борис', 'Ann'].map((name) => member(name, name));
  t.same(taggedIn('@สมชายครับ @太郎さん @Annさん', people, []), ['สมชาย', '太郎', 'Ann']);
  t.same(taggedIn('@สมชาย์ @Борисов', people, []), []);
});

t.test('who has the messages is not said of a whisper', async (t) => {
  const entries = [message(me), message(me, { whisperTo: ann })];
  const delivery = [{ id: 'ann', name: 'Ann', waiting: 0 }];
  const facts = rowFacts({ members, entries, delivery } as unknown as PoolView);
  t.same(
    entries.map(facts.of).map((it) => [it.delivery !== undefined, it.isDelivered]),
    [
      [true, true],
      [false, false],
    ],
  );
});

t.test('a newcomer who gets no earlier messages is not said to have them', async (t) => {
  const shown = (timeMs: number, waiting: number) => {
    const entry = message(me, { timeMs });
    const delivery = [
      { id: 'ann', name: 'Ann', waiting: 0, hiddenBeforeMs: 100 },
      { id: 'lee', name: 'Ann Lee', waiting },
    ];
    const facts = rowFacts({ members: [], entries: [entry], delivery } as unknown as PoolView).of(
      entry,
    );
    return [facts.delivery, facts.isDelivered];
  };
  t.same(shown(99, 1), ['1 message waits for Ann Lee.', false]);
  t.same(shown(99, 0), ['Ann Lee has your messages.', true]);
  t.same(shown(100, 0), ['Ann and Ann Lee have your messages.', true]);
});

t.test('an edit that nobody has is not said to be delivered', async (t) => {
  const entry = message(me, { heldByOthers: 0, versions: [] });
  const delivery = [{ id: 'ann', name: 'Ann', waiting: 0 }];
  const facts = rowFacts({ members, entries: [entry], delivery } as unknown as PoolView).of(entry);
  t.same([facts.delivery, facts.isDelivered], [undefined, false]);
});

t.test(
  'an @ offers the other members by any word of their names, and everybody last',
  async (t) => {
    const offered = (text: string) => tagOffers(text, members).offers.map(({ name }) => name);
    t.same(offered('hi @'), ['Zoë Lee', 'Ann', 'ann', 'Ann Lee', 'all']);
    t.same(offered('@zoe'), ['Zoë Lee']);
    t.same(offered('@le'), ['Zoë Lee', 'Ann Lee']);
    t.equal(tagOffers('hi @ann l', members).start, 3);
    for (const text of ['mia@a', 'at @ ', 'https://a.org/@a', '@ann\n']) t.same(offered(text), []);
  },
);

t.test('people with the same name are told apart in reactions, seen and delivery', async (t) => {
  t.equal(namesInWords(['ann2', 'lee'], members), 'ann ANN2 and Ann Lee');
  const delivery = [
    { id: 'ann', name: 'Ann', waiting: 1 },
    { id: 'ann2', name: 'ann', waiting: 0 },
  ];
  const pool = { members, entries: [], delivery } as unknown as PoolView;
  t.match(rowFacts(pool).delivery, /waits for Ann ANN\. ann ANN2 has/);
});
