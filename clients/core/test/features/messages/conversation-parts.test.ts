// The pure parts of conversations.

import { encodeCbor, MESSAGE_TEXT_BYTES_MAX, type SecondBodies } from '@rockpool/protocol';
import { decodeWhisperContent, encodeWhisperContent } from '@rockpool/protocol/conversation';
import fc from 'fast-check';
import t from 'tap';
import { start as startPins } from '../../../src/features/pins/pins.ts';
import { start as startReactions } from '../../../src/features/reactions/reactions.ts';
import { asEmoji, foldText, mentionedIn } from '../../../src/index.ts';
import type { AggregationContext, Origin } from '../../../src/pool/relations/aggregate-entry.ts';
import { aggregateEntry, MESSAGE_RELATIONS } from '../../../src/pool/relations/aggregate-entry.ts';
import { Relations } from '../../../src/pool/relations/relations.ts';
import type { StoredRecord } from '../../../src/records/logs/device-log.ts';
import type { Aggregations, TextEntry } from '../../../src/view/entries.ts';

const SEED = 22;
const of = new Uint8Array(32);

/** The marks of a text by user0, who alone is no owner. */
function judged(records: readonly StoredRecord[]): Aggregations {
  const openPool = { rules: { at: () => ({ confirmations: 2 }) }, authors: { owners: 2 } } as never;
  const aggregators = [startReactions(), startPins()].flatMap(
    (it) => it.pool(openPool).aggregator ?? [],
  );
  const relations = new Relations({
    isUnconfirmed: () => false,
    authorOf: ({ logKey }) => logKey,
    isByOwner: ({ logKey }) => logKey !== 'user0',
  });
  for (const kind of [...MESSAGE_RELATIONS, ...aggregators.flatMap((it) => it.relations)])
    relations.addKind(kind);
  for (const record of records) relations.add(record);
  const entry = { kind: 'text', id: 'log/0', author: { userId: 'user0' }, text: 'first' };
  const origin = { id: '00'.repeat(32), text: 'first' } as Origin;
  const context: Partial<AggregationContext> = {
    aggregators,
    relationsAbout: (id) => relations.about(id),
    mayWrite: () => true,
    isUnconfirmed: () => false,
  };
  return aggregateEntry(entry as TextEntry, origin, context as AggregationContext);
}

function noteOf(user: number, seq: number, kind: keyof SecondBodies, fields: object): StoredRecord {
  const header = { kind, flags: 0, ms: seq, counter: 0, seq, device: Uint8Array.of(user) };
  const wire = { body: encodeCbor({ v: 1, of, ...fields }) };
  return { header, wire, logKey: `user${user}` } as StoredRecord;
}

const animal = (at: number) => String.fromCodePoint(0x1f400 + at);

t.test('[CON-1] the marks do not depend on the order in which notes come', async (t) => {
  const on = fc.constantFrom(0, 1);
  const content = fc.oneof(
    fc.tuple(fc.constant('edit' as const), fc.record({ text: fc.constantFrom('a', 'b') })),
    fc.tuple(fc.constant('reaction' as const), fc.record({ emoji: fc.nat(50).map(animal), on })),
    fc.tuple(fc.constantFrom('pin' as const, 'important', 'confirm'), fc.record({ on })),
  );
  const orders = fc
    .array(fc.tuple(fc.nat(2), content), { maxLength: 300, size: 'max' })
    .map((all) => all.map(([user, [kind, fields]], seq) => noteOf(user, seq, kind, fields)))
    .chain((all) => {
      const twice = [...all, ...all];
      return fc.tuple(fc.constant(all), fc.shuffledSubarray(twice, { minLength: twice.length }));
    });
  const isSame = ([all, mixed]: [StoredRecord[], StoredRecord[]]) =>
    JSON.stringify(judged(all)) === JSON.stringify(judged(mixed));
  t.doesNotThrow(() => fc.assert(fc.property(orders, isSame), { seed: SEED, numRuns: 30 }));
});

t.test('10,000 reactions are folded, and all are counted', async (t) => {
  const all = Array.from({ length: 10_000 }, (_, at) =>
    noteOf(Math.floor(at / 40), at, 'reaction', { emoji: animal(at % 40), on: 1 }),
  );
  const { reactions = [], moreReactions } = judged(all);
  t.same([reactions.length, reactions[0]?.userIds.length, moreReactions], [20, 250, 5_000]);
});

t.test('a reaction is one emoji, in one form', async (t) => {
  for (const emoji of ['👍', '👍🏽', '👩‍👩‍👧‍👦', '🇩🇪', '1️⃣', '❤️', '🏴󠁧󠁢󠁳󠁣󠁴󠁿'])
    t.equal(asEmoji(emoji), emoji);
  t.same(['❤', ' 👍\ufe0f '].map(asEmoji), ['❤️', '👍']);
  for (const text of ['', '1', 'a', '👍👍', '👍\u202e', '👍\u0301', '\u200d'])
    t.equal(asEmoji(text), undefined);
});

t.test('the search ignores case and accents, but not the vowels of Thai or Hindi', async (t) => {
  const alike = [
    ['Straße', 'STRASSE'],
    ['Cafe\u0301', 'café'],
    ['İstanbul', 'istanbul'],
    ['ΟΔΟΣ', 'οδός'],
    ['Łódź', 'lodz'],
    ['ＡＢＣ', 'abc'],
    ['it’s', "it's"],
    ['كَتَبَ', 'كتب'],
    ['\u2764\ufe0f', '\u2764'],
    ['‘a’ „b“', `'a' "b"`],
    ['جم\u0640\u0640يل', 'جميل'],
    ['می\u200cخواهم', 'ميخواهم'],
    ['\u06a9تاب', '\u0643تاب'],
    ['١٢٣ ۴۵۹', '123 459'],
    ['co\u2011op\u00aderative', 'co-operative'],
  ] as const;
  for (const [one, other] of alike) t.equal(foldText(one), foldText(other));
  for (const text of ['กิน', 'किताब', 'が', '한글']) t.equal(foldText(text), text);
});

t.test('[PUSH-1] a mention is @ and the whole name', async (t) => {
  const isTagged = (text: string, name: string) =>
    mentionedIn(text, [{ userId: 'u', name }]).length > 0;
  const cases = [
    ['@Ben', 'Ben', true],
    ['Thanks, @ben!', 'Ben', true],
    ['@özlem k. (work) look', 'Özlem K. (work)', true],
    ['你好@小明，', '小明', true],
    ['@太郎さん', '太郎', true],
    ['@สมชายครับ', 'สมชาย', true],
    ['@all of you', 'Ben', true],
    ['@allan', 'Ben', false],
    ['Ben', 'Ben', false],
    ['@Benjamin', 'Ben', false],
    ['ada@ben.example', 'Ben', false],
    ['@Bxn', 'B.n', false],
  ] as const;
  for (const [text, name, is] of cases) t.equal(isTagged(text, name), is, text);
  fc.assert(
    fc.property(fc.string(), (name) => isTagged(`@${name} `, name)),
    { seed: SEED },
  );
});

t.test('[CON-6] the content of a whisper has one of four lengths', async (t) => {
  const lengths = [1, 900, 1000, 5_000, 20_000, MESSAGE_TEXT_BYTES_MAX].map((length) => {
    const content = { v: 1, to: of, replyTo: of, text: 'x'.repeat(length) } as const;
    const padded = encodeWhisperContent(content);
    t.same(decodeWhisperContent(padded), { ok: true, value: content });
    return padded.length;
  });
  t.same(lengths, [1024, 1024, 4096, 16_384, 33_792, 33_792]);
  t.equal(decodeWhisperContent(new Uint8Array(1024)).ok, false);
});
