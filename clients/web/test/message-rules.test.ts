import type { MemberView, PoolView } from '@rockpool/client-core';
import t from 'tap';
import { mailboxTraits } from '../src/features/mailbox/traits.ts';
import { tagSuggestions } from '../src/shell/composer/tag-offers.ts';
import { rowFacts } from '../src/shell/conversation/row-facts.ts';
import { namesInWords } from '../src/shell/message/people-in-words.ts';
import { taggedIn } from '../src/shell/message/tags.ts';
import type { Message } from '../src/shell/rights.ts';
import { setTraitSources } from '../src/shell/traits.ts';

function member(userId: string, name: string, more: Partial<MemberView> = {}): MemberView {
  return { userId, name, role: 'member', isMe: false, ...more } as MemberView;
}
const me = member('me', 'Mia', { isMe: true });
const owner = member('owner', 'Zoë Lee', { role: 'owner' });
const ann = member('ann', 'Ann', { distinctName: 'Ann ANN' });
const namesake = member('ann2', 'ann', { distinctName: 'ann ANN2' });
const members = [me, owner, ann, namesake, member('lee', 'Ann Lee')];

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

/** The words of the mark of an own message, if Ann and Ann Lee have so many records of its log. */
function statusWords(lengths: readonly number[], more: object = {}, mailbox?: object) {
  const entry = message(me, { id: 'd-i-0', timeMs: 1, heldByOthers: 0, ...more });
  const delivery = ['ann2', 'lee'].map((id, at) => ({ id, lengths: { 'd/i': lengths[at] } }));
  const people = members.map((it) => ({ ...it, devices: [{}, {}] }));
  const pool = { members: people, entries: [entry], delivery, mailbox } as unknown as PoolView;
  return rowFacts(pool).newestStatus;
}

t.test('the mark of a message names who has it, and for whom it waits where', async (t) => {
  const mailbox = { uploaded: { 'd/i': [[0, 1]] }, files: {} };
  t.equal(statusWords([0, 0]), 'Only on this device · waits for ann ANN2 and Ann Lee');
  t.match(statusWords([0, 0], { heldByOthers: 1 }), /^Only on your devices · waits/);
  t.equal(statusWords([0, 0], {}, mailbox), 'Left in the mailbox for ann ANN2 and Ann Lee');
  t.equal(statusWords([0, 1]), 'Delivered to Ann Lee · waits for ann ANN2');
  t.equal(
    statusWords([0, 1], {}, mailbox),
    'Delivered to Ann Lee · left in the mailbox for ann ANN2',
  );
  t.equal(statusWords([1, 1], { seenBy: ['lee'] }), 'Seen by Ann Lee');
  t.equal(statusWords([1, 1], { whisperTo: ann }), 'Not delivered yet · waits for Ann ANN');
  t.equal(statusWords([1, 1], { versions: [] }), 'Only on this device', 'nobody has the edit');
});

t.test('the mark of a file says how much of it the mailbox has', async (t) => {
  setTraitSources({ poolTraits: [mailboxTraits], messageTraits: [] });
  const mailbox = { uploaded: {}, files: { 'd-i-0': { state: 'uploading', bytes: 300 } } };
  const file = { kind: 'file', size: 900, transfer: { state: 'complete' }, holders: [] };
  t.match(statusWords([0, 0], file, mailbox), /300.*900/);
});

t.test('[PUSH-15] a message keeps the clock while somebody is not notified', async (t) => {
  const entry = message(me, { id: 'd-i-0', timeMs: 1, heldByOthers: 0 });
  const factsOf = (...lengths: number[]) => {
    const delivery = ['ann2', 'lee'].map((id, at) => ({ id, lengths: { 'd/i': lengths[at] } }));
    const people = members.map((it) => ({ ...it, devices: [{}] }));
    const mailbox = { uploaded: { 'd/i': [[0, 1]] }, files: {} };
    const pool = { members: people, entries: [entry], delivery, mailbox, unpushed: [entry.id] };
    return rowFacts(pool as unknown as PoolView).of(entry);
  };
  t.match(factsOf(0, 0), { mark: 'here', statusWords: 'Notifying the others' });
  t.match(factsOf(0, 1), { mark: 'here', statusWords: /^Delivered to Ann Lee.* is notified yet$/ });
  t.match(factsOf(1, 1), { mark: 'withAll' });
});

t.test(
  'an @ offers the other members by any word of their names, and everybody last',
  async (t) => {
    const offered = (text: string) => tagSuggestions(text, members).offers.map(({ name }) => name);
    t.same(offered('hi @'), ['Zoë Lee', 'Ann', 'ann', 'Ann Lee', 'all']);
    t.same(offered('@zoe'), ['Zoë Lee']);
    t.same(offered('@le'), ['Zoë Lee', 'Ann Lee']);
    t.equal(tagSuggestions('hi @ann l', members).start, 3);
    for (const text of ['mia@a', 'at @ ', 'https://a.org/@a', '@ann\n']) t.same(offered(text), []);
  },
);

t.test('people with the same name are told apart in reactions and marks', async (t) => {
  t.equal(namesInWords(['ann2', 'lee'], members), 'ann ANN2 and Ann Lee');
});
