import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import t from 'tap';
import {
  checkPool,
  ImportRefused,
  importChat,
  prepareImport,
  previewOf,
  readExport,
  readHistory,
} from '../../src/features/moving-in/index.ts';
import { IMPORTED_TEXT_BYTES_MAX } from '../../src/features/moving-in/limits.ts';
import { type ArchivedFile, type FileSource, openFolder } from '../../src/index.ts';
import { packed } from './packed-file.ts';

const SEED = { seed: Number(process.env['TEST_SEED'] ?? 1) };

const zipOf = (...files: ArchivedFile[]) =>
  readExport(packed('Choir.zip', 'PK'), async () => files);
const textOf = (text: string | Uint8Array) => zipOf(packed('chat.txt', text));
const reasonOf = (reading: Promise<unknown>) =>
  reading.then(
    () => 'none',
    (error) => (error instanceof ImportRefused ? error.reason : Promise.reject(error)),
  );

async function messagesOf(text: string) {
  const chat = await textOf(text);
  return chat.messages(chat.orders[0]);
}

const { samples } = JSON.parse(
  readFileSync(new URL('moving-in-samples.json', import.meta.url), 'utf8'),
);
for (const { name, files, order, mustAsk, entries } of samples) {
  t.test(`the sample ${name} is read`, async (t) => {
    const chat = await zipOf(...Object.keys(files).map((path) => packed(path, files[path])));
    t.equal(chat.mustAsk, mustAsk);
    if (!mustAsk) t.equal(chat.orders[0], order);
    const read = chat.messages(order).map(({ lacksFile, ...it }) => {
      if (it.author === undefined) return { time: it.time, kind: 'notice' };
      return { ...it, kind: 'message', ...(lacksFile && { lacksFile: true }) };
    });
    t.strictSame(read, entries);
  });
}

t.test('every attachment is kept, and nothing else', async (t) => {
  const line = '[3/14/25, 9:00:00 AM] +44 1: a\n';
  const paths = ['chat.md', '.DS_Store', 'media/a.pdf', 'media/a.pdf', 'media/a.pdf', 'a.pdf'];
  const files = paths.map((path) => packed(path, line));
  const chat = await zipOf(packed('chat.txt', line), ...files);
  t.strictSame([...chat.media.values()], files.slice(2));
  t.equal(chat.title, 'Choir');
});

t.test('only the Web begins with lines that have no date, and they are kept', async (t) => {
  const web = '[3/14/25, 9:00:00 AM] Ada: a\n';
  t.match(await messagesOf(`one\ntwo\n${web}`), [{ text: 'one\ntwo' }, { text: 'a' }]);
  t.equal(await reasonOf(textOf(`one\ntwo\nthree\n${web}`)), 'foreign');
  t.equal(await reasonOf(textOf('Log\n[2025-03-14 09:00:00] INFO: started\n')), 'foreign');
});

const LOCALES =
  `en-US en-GB en-IN de fr fr-CA es es-MX pt-BR it nl fi sv da pl cs hu bg ru uk el tr he ar-EG fa hi bn mr ta th vi id
  ms ja ko zh zh-TW ar-SA-u-ca-islamic-umalqura`.split(/\s+/);

t.test('the dates that Intl writes in many languages are read back', async (t) => {
  const times = fc.array(fc.integer({ min: 0, max: 5_000_000 }), { minLength: 1, maxLength: 8 });
  for (const locale of LOCALES) {
    const property = fc.asyncProperty(
      times,
      fc.boolean(),
      fc.boolean(),
      async (all, hour12, ios) => {
        const format = new Intl.DateTimeFormat(locale, {
          ...({ year: 'numeric', month: 'numeric', day: 'numeric', timeZone: 'UTC' } as const),
          ...({ hour: 'numeric', minute: '2-digit', hour12 } as const),
          ...(!hour12 && { hour12: undefined, hourCycle: 'h23' }),
        });
        const sent = all.map((minutes) => new Date(Date.UTC(2016, 0, 1, 0, minutes)));
        const lines = sent.map((it) =>
          ios ? `[${format.format(it)}] Ada: hi\r\n` : `${format.format(it)} - Ada: hi\n`,
        );
        const chat = await textOf(lines.join(''));
        const wanted = sent.map((it) => it.toISOString().slice(0, 19)).join();
        const offered = chat.mustAsk ? chat.orders : [chat.orders[0]];
        return offered.some((it) => wanted === String(chat.messages(it).map(({ time }) => time)));
      },
    );
    await t.resolves(fc.assert(property, { ...SEED, numRuns: 12 }), locale);
  }
});

t.test('no line is dropped, whatever stands between the headers', async (t) => {
  const start = fc.constantFrom(
    ...['', 'Ada: ', '14/01/2025, 10:00 - ', '14/01/2025, 10:00 - Ben: ', '31/31/2025, 10:00 - '],
    ...['[14/01/2025, 10:00:00] Ben: ', '\u200e[14/01/2025, 10:00:00] Ben: \u200e', '<', '"'],
  );
  const line = fc.tuple(start, fc.string({ unit: 'binary' }), fc.constantFrom('\n', '\r\n'));
  const first = fc.constantFrom(
    '14/01/2025, 09:00 - Ada: a\n',
    '[14/01/2025, 09:00:00] Ada: a\r\n',
  );
  const property = fc.asyncProperty(first, fc.array(line), async (head, lines) => {
    const text = lines.map(([begin, words, end], at) => `${begin}${words}#${at}#${end}`).join('');
    const read = JSON.stringify(await messagesOf(head + text));
    return lines.every((_, at) => read.includes(`#${at}#`));
  });
  await t.resolves(fc.assert(property, SEED));
});

t.test('characters and lines that span two slices stay whole', async (t) => {
  const text = '€'.repeat(200_000);
  const read = await messagesOf(`14/01/2025, 09:00 - Ada: ${text}\n14/01/2025, 09:01 - Ben: ü`);
  t.ok(read.length === 2 && read[0]?.text === text && read[1]?.text === 'ü');
});

t.test('foreign, damaged and oversized files are refused', async (t) => {
  const line = '14/01/2025, 09:00 - Ada: a\n';
  const random = fc.asyncProperty(
    fc.uint8Array({ maxLength: 500 }),
    async (bytes) => (await reasonOf(textOf(bytes))) === 'foreign',
  );
  await t.resolves(fc.assert(random, SEED));
  t.equal(await reasonOf(textOf('Shopping\n12/03/2025 rope\n10:30 - call the yard\n')), 'foreign');
  t.equal(await reasonOf(zipOf(packed('photo.jpg', line))), 'foreign');
  t.equal(await reasonOf(zipOf(packed('chat.txt', line, 100))), 'damaged');
  t.equal(await reasonOf(zipOf(packed('chat.txt', line + line, line.length))), 'damaged');
  const cut = () => Promise.reject(new Error('no directory'));
  t.equal(await reasonOf(readExport(packed('a.zip', 'PK'), cut)), 'damaged');
  // Only its beginning is there, so reading on would find it damaged.
  const huge = packed('chat.txt', line.repeat(10_000), IMPORTED_TEXT_BYTES_MAX + 1);
  t.equal(await reasonOf(zipOf(huge)), 'tooLarge');
  t.equal(await reasonOf(zipOf(packed('chat.txt', line), packed('a', '', 2 ** 40))), 'tooLarge');
  t.throws(() => checkPool({ role: 'owner', keptDays: 7 }), /timeLimit/);
  t.throws(() => checkPool({ role: 'member', keptDays: 0 }), /notOwner/);
});

const CHAT = `14/01/2025, 09:00 - Ada added +44\u00a07700\u00a0900123
14/01/2025, 09:01 - +44 7700 900123: b.jpg (file attached)
14/01/2025, 09:02 - Ada: a.jpg (file attached)
The hall
`;

async function importing(second: ArchivedFile, { failsAt = -1 } = {}) {
  const chat = await zipOf(
    packed('chat.txt', CHAT),
    second,
    packed('b.jpg', 'bbbb'),
    packed('c', 'c'),
  );
  const messages = chat.messages('DMY');
  const offered: Pick<FileSource, 'name' | 'size' | 'read'>[] = [];
  const retracted: string[] = [];
  const prepared = await prepareImport(chat, {
    messages,
    names: new Map([['+44 7700 900123', 'Ben']]),
    folderBytesMax: 5,
  });
  const done = importChat(prepared, {
    onProgress: () => {},
    retract: async (id) => void retracted.push(id),
    async offer({ name, size, read }) {
      if (offered.length === failsAt) throw new Error('the disk is full');
      const bytes = await read(0, size);
      offered.push({ name, size, read: async (at, length) => bytes.slice(at, at + length) });
      return { entryId: name };
    },
  });
  return { done, offered, retracted, preview: previewOf(chat, messages) };
}

t.test(
  '[FILE-24] an import is folders of a limited size, and a history that names them',
  async (t) => {
    const { done, offered, preview } = await importing(packed('a.jpg', 'aaaa'));
    t.match(preview, { messages: 3, first: '2025-01-14T09:00:00', files: 3, bytes: 9 });
    t.same(await done, { entryId: 'chat.jsonl' });
    const [, second, history] = offered;
    if (second === undefined || history === undefined) throw new Error('files are missing');
    // These are the bytes of version 1, which later versions must go on reading.
    t.equal(
      Buffer.from(await history.read(0, history.size)).toString(),
      `{"v":1,"folders":["chat [1].tar","chat [2].tar"]}
{"time":"2025-01-14T09:00:00","text":"Ada added Ben"}
{"time":"2025-01-14T09:01:00","author":"Ben","text":"","file":"b.jpg","folder":0}
{"time":"2025-01-14T09:02:00","author":"Ada","text":"The hall","file":"a.jpg","folder":1}
`,
    );
    t.match(await readHistory(history), { folders: { length: 2 }, messages: { length: 3 } });
    const members = await openFolder(second);
    const contents = members.ok ? members.value.map(({ read }) => read(0, 9)) : [];
    t.same((await Promise.all(contents)).map(Buffer.from).map(String), ['aaaa', 'c']);
  },
);

t.test('the preview lists a number that is only in notices', async (t) => {
  const notice =
    '14/01/2025, 09:03 - Ada added +1\u00a0(555)\u00a0010\u20110199 and +44 7700 900123';
  const chat = await zipOf(packed('chat.txt', CHAT + notice));
  t.same(previewOf(chat, chat.messages('DMY')).people, [
    { name: '+44 7700 900123', messages: 1 },
    { name: 'Ada', messages: 1 },
    { name: '+1 (555) 010\u20110199', messages: 0 },
  ]);
});

t.test('a damaged attachment changes nothing, and a failed import is taken back', async (t) => {
  const damaged = await importing(packed('a.jpg', 'aa', 4));
  t.equal(await reasonOf(damaged.done), 'damaged');
  t.same(damaged.offered, []);
  const full = await importing(packed('a.jpg', 'aaaa'), { failsAt: 2 });
  await t.rejects(full.done, /the disk is full/);
  t.same(full.retracted, ['chat [1].tar', 'chat [2].tar']);
});

t.test('[FILE-24] a history that breaks the format is refused', async (t) => {
  const read = (text: string) => {
    const bytes = Buffer.from(text);
    return readHistory({ size: bytes.length, read: async (at, n) => bytes.subarray(at, at + n) });
  };
  const head = '{"v":1,"folders":[]}\n';
  t.equal(await read('{"v":2,"folders":[]}\n'), undefined);
  t.equal(await read(`${head}{"time":"2025-13-01T00:00:00","text":""}`), undefined);
  t.equal(await read(`${head}{"time":"2025-01-01T00:00:00","text":"","author":{}}`), undefined);
  const property = fc.asyncProperty(
    fc.oneof(fc.json(), fc.string({ minLength: 1 })),
    async (line) => (await read(head + line)) === undefined,
  );
  await t.resolves(fc.assert(property, SEED));
});
