// Exports as editors save them and as phones of other countries write them, and what an import replaces in them.

import t from 'tap';
import {
  importChat,
  prepareImport,
  previewOf,
  readExport,
} from '../../src/features/moving-in/index.ts';
import { type ArchivedFile, openFolder } from '../../src/index.ts';
import { packed } from './packed-file.ts';

const exportOf = (text: string | Uint8Array, name = 'chat.txt', ...media: ArchivedFile[]) =>
  readExport(packed('Choir.zip', 'PK'), async () => [packed(name, text), ...media]);

async function messagesOf(text: string | Uint8Array) {
  const chat = await exportOf(text);
  return chat.messages(chat.orders[0]);
}

t.test('a chat that an editor has saved gives the same messages, or names the cause', async (t) => {
  const text = '14/03/2025, 10:00 - Jürgen: Grüße\n\nbis bald\n14/03/2025, 10:01 - Jörgen: ja\n';
  const utf16 = (it: string) => Buffer.from(it, 'utf16le');
  const saved = {
    'Windows-1252': Buffer.from(text, 'latin1'),
    'UTF-16LE': utf16(`\ufeff${text}`),
    'UTF-16BE': utf16(`\ufeff${text}`).swap16(),
    CR: text.replaceAll('\n', '\r'),
  };
  for (const [name, content] of Object.entries(saved))
    t.strictSame(await messagesOf(content), await messagesOf(text), name);
  const long = Buffer.from(text.repeat(5000));
  for (const content of [utf16(text), Buffer.concat([long, saved['Windows-1252']])])
    await t.rejects(exportOf(content), /refused: encoding/);
});

t.test('the names of months and the years of Japan are read', async (t) => {
  const stamps = ['14-Mar-25 22:05', 'Friday, March 14th, 2025 at 10:05 PM', '22:05, 14 MAR 2025'];
  stamps.push('3/14/R7, 22:05:00', '令和7/03/14 22:05');
  for (const language of 'en-US en-GB de es fr pt it nl pl ru tr ar-EG hu ja ko'.split(' ')) {
    for (const dateStyle of ['medium', 'long'] as const) {
      const options = { dateStyle, timeStyle: 'short', timeZone: 'UTC' } as const;
      stamps.push(new Date('2025-03-14T22:05Z').toLocaleString(language, options));
    }
  }
  for (const stamp of stamps) {
    const wanted = [{ time: '2025-03-14T22:05:00', author: 'Ada', text: 'hi' }];
    t.strictSame(await messagesOf(`${stamp} - Ada: hi`), wanted, stamp);
  }
  const after = async (month: string) =>
    (await messagesOf(`[1 ${month} 2025, 10:00] A: a\n[1 listopada 2025, 10:00] A: b`))[1]?.time;
  t.equal(await after('marca'), '2025-11-01T10:00:00', 'Polish');
  t.equal(await after('ožujka'), '2025-10-01T10:00:00', 'Croatian');
  const typed = '[14/03/2025, 10:00:00] Ada: Plan\n[15 March 2025, 10:00] Ben: rehearsal';
  t.equal((await messagesOf(typed)).length, 1, 'a date that somebody has typed begins no message');
});

t.test('where two orders of a date fit, the person is asked', async (t) => {
  for (const [mustAsk, ...dates] of [
    [true, '14.03.24', '14.03.25'],
    [true, '25/03/14'],
    [true, '25. 3. 14.'],
    [false, '21.06.25', '22.06.25'],
    [false, '14/03/25', '02/04/25'],
    [false, '2 Mar 25'],
  ] as const) {
    const chat = await exportOf(dates.map((it) => `${it}, 10:00 - Ada: hi\n`).join(''));
    t.equal(chat.mustAsk, mustAsk, dates.join());
  }
});

t.test('odd names keep their messages, and notices stay notices', async (t) => {
  for (const [line = '', author] of [
    ['Ben\u00a0Bow:\u00a0hi', 'Ben Bow'],
    ['Ben 12" Vinyl: hi', 'Ben 12" Vinyl'],
    [
      'María del Carmen de los Santos García López: hi',
      'María del Carmen de los Santos García López',
    ],
    ['Eva who sings alto and brings the cake: hi', 'Eva who sings alto and brings the cake'],
    ['Ada changed the subject to "Plan: B"', undefined],
    ['Ada hat dich zu einer Gruppe hinzugefügt, und zwar: Hafen', undefined],
    ['Cox added you to a group in the community: Harbour', undefined],
  ]) {
    const read = await messagesOf(`14/03/2025, 10:00 - Ada: a\n14/03/2025, 10:01 - ${line}`);
    t.equal(read[1]?.author, author, line);
  }
});

t.test('an iPhone in Arabic marks its own words like any other', async (t) => {
  const written = (mark: string, comma: string) =>
    [
      `[13/3/2025${comma} 10:01:00] Ada: ${mark}Ada added +44 7700 900456`,
      `${mark}[13/3/2025${comma} 10:02:00] Ada: ${mark}image omitted`,
      `[13/3/2025${comma} 10:03:00] Ada: hi ${mark}<edited>`,
    ].join('\r\n');
  const english = await messagesOf(written('\u200e', ','));
  t.match(english, [{ author: undefined }, { lacksFile: 'image omitted' }, { isEdited: true }]);
  for (const comma of ['،', ',']) t.strictSame(await messagesOf(written('\u200f', comma)), english);
});

const NUMBER = '+44 7700 900123';
const NAMES = new Map([
  [NUMBER, 'Ben'],
  ['+1 (555) 010\u20110199', 'Cy'],
  ['Ada', 'Alto'],
  ['علي', 'Bass'],
  ['王明', 'Tenor'],
  ['Eva', 'Eva Berg'],
  ['Secret', ''],
  ['Jürgen Müller', 'Jo'],
]);

async function imported(chat: Awaited<ReturnType<typeof exportOf>>, title?: string) {
  const offered: { name: string; size: number; bytes: Uint8Array }[] = [];
  const choices = { messages: chat.messages('DMY'), names: NAMES, title };
  await importChat(await prepareImport(chat, choices), {
    onProgress: () => {},
    retract: async () => {},
    async offer({ name, size, read }) {
      offered.push({ name, size, bytes: await read(0, size) });
      return { entryId: name };
    },
  });
  const lines = Buffer.from(offered.at(-1)?.bytes ?? []).toString();
  const messages = lines.trim().split('\n').slice(1);
  return { offered, messages: messages.map((it) => JSON.parse(it)) };
}

t.test('a contact card with a replaced name or number is left out', async (t) => {
  const cards = {
    'Ada.vcf': 'FN;ENCODING=QUOTED-PRINTABLE:=41=64=61',
    '2 contacts.VCF': 'FN:Plumber\nFN:Benny\nTEL;waid=447700900123:07700 900123',
    'Plumber.vcf': 'FN:Plumber\nTEL:+44 7700 900999',
  };
  const text = Object.keys(cards).map((it) => `14/03/2025, 10:00 - Cox: ${it} (file attached)\n`);
  const files = Object.entries(cards).map(([name, card]) => packed(name, card));
  const { offered, messages } = await imported(await exportOf(text.join(''), 'chat.txt', ...files));
  t.same(
    messages.map(({ file, lacksFile }) => file ?? `lacks ${lacksFile}`),
    ['lacks Alto.vcf', 'lacks 2 contacts.VCF', 'Plumber.vcf'],
  );
  t.notMatch(Buffer.from(offered[0]?.bytes ?? []).toString(), /900123|=41/);
});

t.test('a name or number is replaced in mentions, notices and texts', async (t) => {
  for (const [line, text] of [
    ['Cox: welcome @447700900123', 'welcome @Ben'],
    [`Cox: @\u2068${NUMBER}\u2069 @\u2068~Ada\u2069`, '@\u2068Ben\u2069 @\u2068~Alto\u2069'],
    ['Cox: call 07700 900123 10 times, or 0044 (0)7700-900123', 'call Ben 10 times, or Ben'],
    ['Cox: JÜRGEN MÜLLER, jürgen müller, Jürgen Müllers, secret', 'Jo, Jo, Jos, secret'],
    ['Cox: (555) 010-0199, @15550100199', 'Cy, @Cy'],
    ['Cox: 4477009001234 and 17700900123', '4477009001234 and 17700900123'],
    [
      'Cox: Ada’s, Adam, Ada Lovelace, Eva Berg, Eva',
      'Alto’s, Adam, Ada Lovelace, Eva Berg, Eva Berg',
    ],
    [`${NUMBER}已退出`, 'Ben已退出'],
    [`Adaが${NUMBER}を追加しました`, 'AltoがBenを追加しました'],
    ['Ada님이 나갔습니다', 'Alto님이 나갔습니다'],
    ['你添加了王明和Ada', '你添加了Tenor和Alto'],
    [`أضاف وعلي و\u202a${NUMBER}\u202c`, 'أضاف وBass وBen'],
    ['Secret left', '… left'],
  ]) {
    const chat = await exportOf(`14/03/2025, 10:00 - Ada Lovelace: a\n14/03/2025, 10:01 - ${line}`);
    t.match((await imported(chat)).messages[0], { author: /^Ada Lovelace$/ });
    t.equal((await imported(chat)).messages[1].text, text);
  }
});

t.test(
  'a name or number is replaced in the title, the folder and the names of files',
  async (t) => {
    const names = [`${NUMBER}.doc`, 'Ben.doc', 'CV_Ada.pdf'];
    const text = names.map((it) => `14/03/2025, 10:00 - Cox: ${it} (file attached)\n`).join('');
    const chat = await exportOf(
      text,
      `Chat with ${NUMBER}.txt`,
      ...names.map((it) => packed(it, it)),
    );
    const { offered, messages } = await imported(chat);
    t.same(
      offered.map(({ name }) => name),
      ['Chat with Ben [1].tar', 'Chat with Ben.jsonl'],
    );
    const wanted = ['Ben (2).doc', 'Ben.doc', 'CV_Alto.pdf'];
    t.same(
      messages.map(({ file }) => file),
      wanted,
    );
    const { size = 0, bytes = new Uint8Array() } = offered[0] ?? {};
    const folder = await openFolder({ size, read: async (at, n) => bytes.slice(at, at + n) });
    t.same(folder.ok && folder.value.map(({ path }) => Buffer.from(path).toString()), wanted);
    t.equal((await imported(chat, 'Choir')).offered.at(-1)?.name, 'Choir.jsonl');
  },
);

t.test('the preview lists numbers that are only in the title or in mentions', async (t) => {
  const text = '14/03/2025, 10:00 - Cox: @447700900123 @15550100199 a@12345678.example';
  const chat = await exportOf(text, `Chat with ${NUMBER}.txt`);
  const { people } = previewOf(chat, chat.messages('DMY'));
  t.same(
    people.map(({ name }) => name),
    ['Cox', NUMBER, '+15550100199'],
  );
});
