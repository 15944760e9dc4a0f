// The texts of the engine are translated by their ids, and those of the nodes by their English.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as core from '@rockpool/client-core';
import { ERRORS } from '@rockpool/protocol';
import fc from 'fast-check';
import t from 'tap';
import { parseAst } from 'vite';
import { readCatalogs, readEngineTexts } from '../plugins/catalog-files.ts';
import { importInWords } from '../src/features/archive/import-in-words.ts';
import { figuresInWords } from '../src/features/doctor/peer-words.ts';
import { engineTranslator } from '../src/platform/language/engine-translator.ts';
import {
  fromEngine,
  fromNode,
  setLanguage,
  translated,
} from '../src/platform/language/language.ts';
import { changeInWords } from '../src/shell/conversation/change-in-words.ts';
import { deviceInWords } from '../src/ui/device-words.ts';
import { bytesInWords, dayInWords, listInWords } from '../src/ui/words.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const english = readEngineTexts();
const messages = Object.values(english).flatMap((catalog) => Object.values(catalog));
const german = { catalogs: readCatalogs('de'), translate: engineTranslator(english) };

/** What only `rockpool doctor` and `rockpool status` print. */
const ONLY_ON_THE_COMMAND_LINE = [
  'rockpool status says why.',
  'is ready, and has no connection to',
  'the clock agrees with the other nodes',
  'no limit of open files',
  'answers, and has a whole copy',
  'mail and the backups of pools have one copy, because no mailbox stands by',
  'the reverse proxy of',
  'Ask again later: it has had only',
  'One node should, by its ROCKPOOL_BACKUP_DIR. With docker compose, node 1 does.',
  'this node makes no daily backups',
  'and new ones are encrypted',
];

t.beforeEach(() => setLanguage({ tag: 'de', locale: 'de', ...german }));

t.test('no two texts have the same id', async (t) => {
  const ids = Object.values(english).flatMap((catalog) => Object.keys(catalog));
  t.same(
    ids.filter((id, at) => ids.indexOf(id) !== at),
    [],
  );
});

t.test('each error has a German message and remedy, by its code', async (t) => {
  const byId = Object.assign({}, ...Object.keys(english).map((area) => german.catalogs[area]));
  for (const [code, texts] of Object.entries({ ...core.CLIENT_ERRORS, ...ERRORS })) {
    for (const field of ['message', 'remedy'] as const) {
      const said = fromEngine({ code, ...texts }, field);
      t.equal(said, byId[`${code}.${field}`], code);
      t.not(said, texts[field]);
    }
  }
});

t.test('a text with an id is translated by it, whatever its values look like', async (t) => {
  const values = { name: 'Ada removed you from “A”. Ben', pool: 'x'.repeat(1_000) };
  const text = `${values.name} removed you from “${values.pool}”.`;
  const notice = { text, wording: { text: [{ id: 'removed', values }] } };
  t.equal(fromEngine(notice, 'text'), `${values.name} hat dich aus „${values.pool}“ entfernt.`);
  t.match(translated(core.clockText(6e5)), /^Die Uhr dieses Geräts geht 10 Minuten vor. Stelle/);
});

t.test('an id that stands for other words here is not used', async (t) => {
  t.equal(fromEngine({ code: 'DEVICE_FAILED', message: 'Kein Ton.' }, 'message'), 'Kein Ton.');
  for (const id of ['removed', 'moon']) {
    const notice = { text: 'The moon is full.', wording: { text: [{ id }] } };
    t.equal(fromEngine(notice, 'text'), notice.text);
  }
});

t.test('each finding in the source of the nodes is listed', async (t) => {
  const paths = [
    'server/src/admin/overview.ts',
    'server/src/findings/{next-step,node-findings,service-findings}.ts',
  ].flatMap((pattern) => globSync(pattern, { cwd: ROOT }));
  const phrases = paths.flatMap(literalsOf).filter((text) => /\w+,? \w+,? \w/.test(text));
  t.ok(phrases.length > 50);
  const unlisted = phrases.filter(isUnlisted).map((text) => text.trim());
  t.same(unlisted.sort(), ONLY_ON_THE_COMMAND_LINE.toSorted());
});

t.test(
  'without an id, each text is recognised as itself, whatever its arguments are',
  async (t) => {
    const examples: Record<string, string> = { count: '7', total: '9', ms: '3', node: 'n2' };
    const catalogs = Object.fromEntries(
      Object.entries(english).map(([area, catalog]) => [
        area,
        Object.fromEntries(Object.entries(catalog).map(([key, it]) => [key, `«${it}»`])),
      ]),
    );
    setLanguage({ ...german, tag: 'en', locale: 'en', catalogs });
    const texts = messages.map((it) =>
      it.replace(/\{(\w+)\}/g, (_, name) => examples[name] ?? 'x'),
    );
    t.same(
      texts.filter((text) => fromNode(text) !== `«${text}»`),
      [],
    );
  },
);

t.test('joined and nested texts are translated, and names in them are not', async (t) => {
  const said = {
    'This device is full. Free some space.': 'Dieses Gerät ist voll. Gib Speicherplatz frei.',
    'Direct removed you from “St. {x} Direct”.': 'Direct hat dich aus „St. {x} Direct“ entfernt.',
    'nodes 1, 2 and 3 are away, and changes are refused':
      'die Knoten 1, 2 und 3 sind ausgefallen, und Änderungen werden abgelehnt',
    'at node 2, the disk confirms 99 % of the writes within 250.5 ms':
      'bei Knoten 2: die Festplatte bestätigt 99 % der Schreibvorgänge binnen 250,5 ms',
    'Replace it (deploy/README.md, "Backup and loss").':
      'Ersetze ihn (deploy/README.md, "Backup and loss").',
    '1 of 2 address servers answered': '1 von 2 Adressservern hat geantwortet',
  };
  for (const [text, german] of Object.entries(said)) t.equal(fromNode(text), german);
  for (const aheadMs of [60e3, -60e3, 6e5, -6e5, 2e7, -2e7, 9e8, -9e8]) {
    t.match(fromNode(core.clockInWords(aheadMs)), /^Die Uhr .* Stelle sie richtig/);
  }
});

t.test('what a newer node says stays English as a whole', async (t) => {
  for (const text of ['', 'the moon is full', 'This device is full. So is the moon.']) {
    t.equal(fromNode(text), text);
  }
});

t.test('sizes, lists and days are written as in German', async (t) => {
  t.equal(bytesInWords(1_234_567), '1,2 MB');
  t.equal(listInWords(['Ada', 'Ben', 'Cy']), 'Ada, Ben und Cy');
  t.match(dayInWords(new Date(2026, 2, 3, 12).getTime(), Date.UTC(2026, 5)), 'Dienstag, 3. März');
});

t.test('in English, the web client describes values as the command line does', async (t) => {
  setLanguage({ tag: 'en', locale: 'en-US', catalogs: {} });
  const same = <T>(values: fc.Arbitrary<unknown>, web: (it: T) => string, cli: (it: T) => string) =>
    t.doesNotThrow(() => fc.assert(fc.property(values, (it) => web(it as T) === cli(it as T))));
  const count = fc.oneof(fc.nat(2), fc.nat(99));
  const counts = (...names: string[]) => Object.fromEntries(names.map((name) => [name, count]));
  const name = fc.constantFrom('Ada', 'Ben');
  const report = counts('messages', 'files', 'present', 'refusedMessages', 'refusedFiles');
  const pools = counts('foreignPools', 'damagedPools');
  same(fc.record({ ...report, ...pools }), importInWords, core.importInWords);
  const figures = {
    ...counts('roundTripMs'),
    lost: fc.constant(0.02),
    bytesPerSecond: fc.nat(999),
  };
  same(fc.record(figures, { requiredKeys: [] }), figuresInWords, core.figuresInWords);
  const kind = fc.constantFrom('browser', 'desktop', 'phone', 'anchor');
  const device = fc.record(
    { kind, name, person: fc.record({ name }), isMine: fc.boolean() },
    { requiredKeys: ['kind', 'person', 'isMine'] },
  );
  same(fc.option(device, { nil: undefined }), deviceInWords, core.deviceInWords);
  const entry = fc.record({
    kind: fc.constantFrom('unreadable', 'joined', 'renamed', 'membership', 'membership'),
    change: fc.constantFrom('ended', 'owner', 'member'),
    mine: fc.boolean(),
    author: fc.record({ name }),
    name,
    nameBefore: name,
    by: fc.option(fc.record({ name, isMe: fc.boolean() }), { nil: undefined, freq: 2 }),
  });
  // `by` is never the person concerned.
  const possible = entry.filter(({ mine, by }) => !(mine && by?.isMe));
  same(possible, changeInWords, core.changeInWords);
});

/** Strings, and the parts of templates, except those of thrown errors. */
function literalsOf(path: string): string[] {
  const visit = (node: unknown): string[] => {
    if (typeof node !== 'object' || node === null) return [];
    const { type, value } = node as { type?: string; value?: string & { cooked: string } };
    if (type === 'ThrowStatement') return [];
    if (type === 'TemplateElement') return [value?.cooked ?? ''];
    return type === 'Literal' ? [String(value)] : Object.values(node).flatMap(visit);
  };
  return visit(parseAst(readFileSync(join(ROOT, path), 'utf8'), { lang: 'ts' }));
}

function isUnlisted(text: string): boolean {
  const sentences = text.trim().split(/(?<=\.) /);
  return !sentences.every((sentence) => messages.some((message) => message.includes(sentence)));
}
