import fc from 'fast-check';
import t from 'tap';
import { decodeFileName, decodeText } from '../src/encoding/decode-text.ts';
import { holdsForAll } from './holds-for-all.ts';

const WINDOWS_ONLY: Record<string, number> = { '€': 0x80, '„': 0x84, '…': 0x85, '“': 0x93 };
const western = (text: string) =>
  Buffer.from([...text].map((it) => WINDOWS_ONLY[it] ?? it.charCodeAt(0)));
const utf8 = (text: string) => Buffer.from(text);
const utf16 = (text: string) => Buffer.from(text, 'utf16le');
const joined = (...parts: Buffer[]) => Buffer.concat(parts);

const UNICODE = {
  'UTF-8': utf8,
  'UTF-8 with a mark': (text: string) => utf8(`\ufeff${text}`),
  'UTF-16LE': (text: string) => utf16(`\ufeff${text}`),
  'UTF-16BE': (text: string) => utf16(`\ufeff${text}`).swap16(),
};
const WESTERN = [
  ...['', 'a', 'Größe', 'café', 'año', '£20', '5 €', 'ÄÖÜ', 'schöööön', '„Gruß“', 'Æble på øen'],
  ...['¿Qué tal? Mañana', 'Ça va, à bientôt', '«\u00a0été…\u00a0»', 'Þórður á Íslandi\r\n'],
];
const OTHERS = ['Привет', '上海\r\n会议/', 'ਪੰਜਾਬੀ ❤ਹੈ', 'שלום 🎉', 'lost \ufffd', '\u001b[1mbold'];

t.test('short texts come back from every encoding in which people save them', async (t) => {
  for (const [name, encode] of Object.entries(UNICODE))
    for (const text of [...WESTERN, ...OTHERS]) t.equal(decodeText(encode(text)), text, name);
  for (const text of WESTERN) t.equal(decodeText(western(text)), text, 'Windows-1252');
  t.equal(decodeText(utf8('\ufeffa\n\ufeffb')), 'a\nb', 'joined files');
  t.equal(decodeText(utf8('Grüß').subarray(0, -1), { isCut: true }), 'Grü');
});

t.test('what would be garbled is refused', async (t) => {
  const refused = {
    'UTF-16 after UTF-8 of even length': joined(utf8('salaries.txt\r\n'), utf16('drafts/\r\n')),
    'UTF-16 after UTF-8 of odd length': joined(utf8('salaries.txt\n'), utf16('drafts/\r\n')),
    'ASCII after UTF-16, with CRLF': joined(utf16('\ufeffa\r\n'), utf8('salaries.txt\r\n')),
    'ASCII after UTF-16, with LF': joined(utf16('\ufeffa\r\n'), utf8('secrets.txt\n')),
    'ASCII of odd length after UTF-16': joined(utf16('\ufeffa\r\n'), utf8('abc')),
    'Windows-1252 after UTF-8': joined(utf8('Gehälter/\n'), western('Verträge/\n')),
    'Windows-1252 after Chinese': joined(utf8('文件/\n'), western('Verträge/\n')),
    'Windows-1252 after a mark': joined(utf8('\ufeffa\n'), western('Verträge/\n')),
    'UTF-8 that is cut': utf8('Grüß').subarray(0, -1),
    'UTF-16 without a mark': utf16('Привет мир\n'),
    'UTF-32': Buffer.from('fffe000061000000', 'hex'),
    'Windows-1251': Buffer.from('cff0e8e2e5f22c20ece8f0', 'hex'),
    'Shift JIS': Buffer.from('82b182f182c982bf82cd', 'hex'),
    GBK: Buffer.from('c4e3bac3a3acc3f7ccecbfaabbe1', 'hex'),
    'code page 850': Buffer.from('477281e165', 'hex'),
    'no text': Buffer.of(1, 0, 2),
  };
  for (const [name, bytes] of Object.entries(refused)) t.equal(decodeText(bytes), undefined, name);
});

t.test('any bytes are a name, and none throw', async (t) => {
  t.equal(decodeFileName(western('Ïðèâåò 5 €')), 'Ïðèâåò 5 €');
  t.equal(decodeFileName(utf8('\ufeffü')), '\ufeffü');
  holdsForAll(
    t,
    fc.property(fc.uint8Array({ minLength: 1 }), (bytes) => {
      decodeText(bytes);
      return decodeFileName(bytes) !== '';
    }),
  );
});
