// Pure functions of the commands: file names, the choice of a pool, and printed lines.

import { qrCode, readArguments } from '@rockpool/cli';
import { numberedFileName, safeFileName } from '@rockpool/client-core';
import fc from 'fast-check';
import t from 'tap';
import { choosePool } from '../src/agent/choose.ts';
import { codeLines } from '../src/cli/code-lines.ts';
import { readAnswer } from '../src/cli/json-screen.ts';
import { progressLine } from '../src/cli/progress-line.ts';
import { poolTable } from '../src/features/pools/pools-command.ts';
import {
  columnsOf,
  jsonLine,
  plainLine,
  plainLines,
  truncate,
} from '../src/platform/plain-text.ts';
import {
  accountDirectory,
  dataDirectoryOf,
  originOf,
  saveServer,
  serverInSettings,
} from '../src/platform/settings.ts';

const anyText = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.string({ unit: 'grapheme' }),
  fc.string({
    unit: fc.constantFrom('.', '/', '\\', ' ', '-', 'nul', '\0', '\x1b', 'ä', '名', '\n'),
  }),
);
const UNSAFE = /[\p{Cc}\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff]/u;

t.test('unsafe file names are changed', (t) => {
  const cases: readonly (readonly [string, string])[] = [
    ['film.mkv', 'film.mkv'],
    ['../../etc/passwd', '__.._etc_passwd'],
    ['..', 'file'],
    ['...', 'file'],
    ['', 'file'],
    ['/', 'file'],
    ['a\0b\x1b[2J\u202etxt.exe', 'ab[2Jtxt.exe'],
    ['C:\\Windows\\x', 'C__Windows_x'],
    ['.bashrc', '_bashrc'],
    ['-rf', '_rf'],
    ['CON', '_CON'],
    ['nul.txt', '_nul.txt'],
    ['com1 .tar.gz', '_com1 .tar.gz'],
    ['console.log', 'console.log'],
    ['notes. . ', 'notes'],
  ];
  for (const [name, safe] of cases) t.equal(safeFileName(name), safe, JSON.stringify(name));
  const long = safeFileName(`${'長'.repeat(200)}.tar.gz`);
  t.match(long, /^長+\.tar\.gz$/);
  t.ok(Buffer.byteLength(long) <= 230);
  t.end();
});

t.test('no name leads to another directory, is hidden, or is reserved by the system', (t) => {
  const property = fc.property(anyText, fc.integer({ min: 1, max: 9_999 }), (name, number) => {
    const safe = numberedFileName(safeFileName(name), number);
    return (
      safe !== '' &&
      Buffer.byteLength(safe) <= 255 &&
      !/[/\\:*?"<>|]/.test(safe) &&
      !UNSAFE.test(safe) &&
      !/^[.\-\s]/.test(safe) &&
      !/[.\s]$/.test(safe) &&
      !/^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i.test(safe)
    );
  });
  fc.assert(property, { numRuns: 2_000 });
  t.pass();
  t.end();
});

t.test('a number is added before the extension', (t) => {
  t.equal(numberedFileName('film.mkv', 1), 'film.mkv');
  t.equal(numberedFileName('film.mkv', 2), 'film (2).mkv');
  t.equal(numberedFileName('a.tar.gz', 3), 'a (3).tar.gz');
  t.equal(numberedFileName('README', 2), 'README (2)');
  t.end();
});

const pools = [
  { id: 'aa11'.padEnd(64, '0'), name: 'Book club' },
  { id: 'aa22'.padEnd(64, '0'), name: 'Boat' },
  { id: 'bb33'.padEnd(64, '0'), name: 'Ärzte' },
  { id: 'bb44'.padEnd(64, '0'), name: 'boat' },
  { id: 'bb55'.padEnd(64, '0'), name: 'Book' },
];

t.test('a pool is chosen by its name or the beginning of it, if that is unambiguous', (t) => {
  const chosen = (choice: string) => choosePool(pools, choice).id.slice(0, 4);
  t.equal(chosen('BOOK CLUB'), 'aa11');
  t.equal(chosen('book'), 'bb55', 'an exact match wins');
  t.equal(chosen('book c'), 'aa11');
  t.equal(chosen('ärz'), 'bb33');
  t.equal(chosen('aa2'), 'aa22');
  t.throws(() => chosen('boat'), { code: 'POOL_AMBIGUOUS', message: /Boat \(aa22.*boat \(bb44/ });
  t.throws(() => chosen('bo'), { code: 'POOL_AMBIGUOUS' });
  t.throws(() => chosen('chess'), {
    code: 'POOL_UNKNOWN',
    message: /"chess": your pools are Book club/,
  });
  t.throws(() => chosen(''), { code: 'POOL_UNKNOWN' });
  t.throws(() => choosePool([], 'x'), { code: 'POOL_UNKNOWN', message: /no pools yet/ });
  t.end();
});

t.test('control characters are never printed', (t) => {
  t.equal(plainLine('a\x1b[2J\u202eb\r\nc'), 'a\ufffd[2J\ufffdb c');
  t.equal(
    plainLines('one\nPool  Ada: two\u2028three', '  | '),
    'one\n  | Pool  Ada: two\n  | three',
  );
  t.same(JSON.parse(jsonLine({ text: '\u009b2J\u202e\x07' })), { text: '\u009b2J\u202e\x07' });
  const property = fc.property(anyText, (text) => {
    const lines = [plainLine(text), jsonLine({ text }), ...plainLines(text, '').split('\n')];
    return lines.every((line) => !UNSAFE.test(line));
  });
  fc.assert(property, { numRuns: 2_000 });
  t.end();
});

t.test('a text keeps its spaces and indentation, and loses its direction marks', async (t) => {
  t.equal(plainLines('a   1\n  b 2\n\tc', '| '), 'a   1\n|   b 2\n|     c');
  const marked = '\u200fשלום\u200e \u061cمرحبا';
  for (const plain of [plainLine(marked), plainLines(marked, '')]) t.equal(plain, 'שלום مرحبا');
});

t.test('a progress line fits into the terminal', (t) => {
  const progress = { name: 'film.mkv', size: 2_000_000, bytes: 500_000, bytesPerSecond: 100_000 };
  t.equal(
    progressLine(progress, 80),
    'film.mkv  █████░░░░░░░░░░░░░░░   25 %  500 KB of 2.0 MB  100 KB/s  15 s left',
  );
  t.equal(progressLine(progress, 40), 'film.mkv   25 %  500 KB of 2.0 MB');
  const long = { ...progress, name: 'a-film-with-a-long-name.mkv' };
  t.equal(progressLine(long, 40, 'reading'), 'reading a-fil…   25 %  500 KB of 2.0 MB');
  t.match(progressLine(long, 80), /500 KB of 2\.0 MB {2}100 KB\/s {2}15 s left$/);
  t.match(progressLine({ name: 'empty', size: 0, bytes: 0, bytesPerSecond: 0 }, 80), /100 %/);
  const property = fc.property(
    anyText,
    fc.maxSafeNat(),
    fc.maxSafeNat(),
    fc.nat(),
    fc.integer({ min: 20, max: 200 }),
    (name, size, bytes, bytesPerSecond, columns) => {
      const line = progressLine({ name, size, bytes, bytesPerSecond }, columns);
      return columnsOf(line) < columns && !UNSAFE.test(line);
    },
  );
  fc.assert(property);
  t.equal(columnsOf(truncate('日本語のファイル', 9)), 9);
  t.end();
});

t.test('pools are printed as a table', (t) => {
  const rows = [
    { id: 'aa11aa11aa11', name: '本の会', members: 3, online: 1, devices: 1 },
    { id: 'bb22bb22bb22', name: 'Boat', members: 12, online: 0, devices: 0 },
  ];
  t.equal(
    poolTable(rows),
    [
      'pool    id        people  online',
      '本の会  aa11aa11  3       1',
      'Boat    bb22bb22  12      0',
    ].join('\n'),
  );
  t.end();
});

t.test('a QR code is black on white, with two rows per line', (t) => {
  const { lines, columns } = qrCode('https://pool.example.org/#device=abc');
  t.equal(lines.length, Math.ceil(columns / 2));
  for (const line of lines) {
    t.ok(line.startsWith('\x1b[38;5;16;48;5;231m') && line.endsWith('\x1b[0m'));
    t.match(line.slice(19, -4), new RegExp(`^[ ▀▄█]{${columns}}$`));
  }
  t.match(lines[1], /m {2}█▀▀▀▀▀█ .* █▀▀▀▀▀█ {2}/, 'the finder patterns');
  t.end();
});

t.test('a QR code is shown if it fits into the window together with the typed code', (t) => {
  const shown = { code: 'Q23C-AB47', link: 'http://localhost:8080/#device=Q23C-AB47' };
  const hasQrCode = (lines: readonly string[]) => lines.some((line) => line.includes('█'));
  const tall = codeLines(shown, { columns: 80, rows: 60 });
  t.ok(hasQrCode(tall));
  const rows = tall.length + 1;
  t.ok(hasQrCode(codeLines(shown, { columns: 80, rows })), 'it just fits');
  const low = codeLines(shown, { columns: 80, rows: rows - 1 });
  t.notOk(hasQrCode(low));
  t.match(low.join('\n'), new RegExp(`by ${rows} shows a QR code.*${shown.link}.*Q 2 3 C`, 's'));
  t.equal(codeLines(shown, undefined)[0], 'Open this link on the other device:');
  t.end();
});

t.test('a server address is converted to an origin', (t) => {
  t.equal(originOf('https://Pool.example.org/'), 'https://pool.example.org');
  t.equal(originOf('pool.example.org'), 'https://pool.example.org');
  for (const local of ['http://localhost:8080', 'localhost:8080', '127.0.0.1:8080/']) {
    t.equal(originOf(local), 'http://localhost:8080', local);
  }
  t.equal(originOf('http://[::1]:8080'), 'http://localhost:8080', 'nodes only accept this name');
  for (const wrong of [
    'http://pool.example.org',
    'https://pool.example.org/chat',
    'https://me@pool.example.org',
    'https://pool.example.org/#join',
    'ftp://pool.example.org',
    '',
  ]) {
    t.throws(() => originOf(wrong), { name: 'Error' }, wrong);
  }
  for (const mistyped of ['htp:/x', 'https:/pool.example.org', 'http:/localhost:8080']) {
    t.throws(() => originOf(mistyped), { message: /is not an address like https:/ }, mistyped);
  }
  t.equal(serverInSettings('{"v":1,"server":"http://localhost:8080"}'), 'http://localhost:8080');
  t.equal(serverInSettings('{"v":1,"server":"http://127.0.0.1:8080"}'), 'http://localhost:8080');
  t.equal(serverInSettings('{"v":2,"server":"http://localhost:8080"}'), undefined);
  const property = fc.property(fc.oneof(fc.string(), fc.json()), (text) => {
    readAnswer(text);
    return serverInSettings(text) === undefined;
  });
  fc.assert(property);
  t.equal(readAnswer('{"same":true}'), true);
  t.equal(readAnswer('{"same":1}'), undefined);
  t.end();
});

t.test('the data directory comes from the option, the environment or the default', (t) => {
  t.equal(dataDirectoryOf('/x', { ROCKPOOL_AGENT_DATA: '/y' }), '/x');
  t.equal(dataDirectoryOf(undefined, { ROCKPOOL_AGENT_DATA: '/y' }), '/y');
  t.equal(dataDirectoryOf(undefined, { XDG_DATA_HOME: '/z' }), '/z/rockpool-agent');
  t.match(dataDirectoryOf(undefined, {}), /\/\.local\/share\/rockpool-agent$/);
  t.same(readArguments(['a', '--', '--help'], {}).positionals, ['a', '--help']);
  t.end();
});

t.test('an account on another server has a directory of its own', async (t) => {
  const home = t.testdir({ 'rockpool-agent': {} });
  const env = { XDG_DATA_HOME: home };
  const first = `${home}/rockpool-agent`;
  const of = (server?: string, more = {}) => accountDirectory({ server }, { ...env, ...more });
  t.equal(await of('https://a.example'), first, 'the first start');
  await saveServer(first, 'https://a.example');
  t.equal(await of(), first);
  t.equal(await of('a.example'), first);
  t.equal(await of('https://b.example:8443'), `${first}-b.example-8443`);
  const hasAccount = async () => false;
  const mistyped = await accountDirectory({ server: 'https://b.example' }, env, hasAccount);
  t.equal(mistyped, first, 'the first server was mistyped');
  t.equal(await of('https://b.example', { ROCKPOOL_AGENT_DATA: '/named' }), '/named');
});
