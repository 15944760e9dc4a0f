// German says everything, other languages may lag, and nothing is said that no code uses.
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import t from 'tap';
import { languageTags, readCatalogs, readEngineTexts } from '../plugins/catalog-files.ts';
import { fitting, usableCatalogs, without } from '../plugins/usable-catalogs.ts';
import { isPlain } from '../src/platform/language/plain-message.ts';

const english = readCatalogs('en');
const sources = globSync(join(import.meta.dirname, '..', 'src', '**', '*.{ts,tsx}')).map(
  (path) => ({ path, text: readFileSync(path, 'utf8') }),
);

t.test('German has exactly the English areas, keys and arguments', async (t) => {
  const usable = usableCatalogs('de');
  t.strictSame(without(english, usable), {}, 'nothing is missing');
  t.strictSame(without(readCatalogs('de'), usable), {}, 'nothing is outdated');
});

t.test('a text whose English is gone or has other arguments is left out', async (t) => {
  const now = {
    kept: '{count} files',
    renamed: 'From {author}',
    added: '{name} in {pool}',
    tagged: 'See <link>this</link>',
    chosen: '{kind, select, phone {Phone} other {Device}}',
    untranslated: 'New',
  };
  const kept = '{count, plural, one {un archivo} other {# archivos}}';
  const before = {
    kept,
    renamed: 'De {name}',
    added: '{name}',
    tagged: 'Mira {link}',
    chosen: '{kind, select, tablet {Tableta} other {Dispositivo}}',
    removed: 'Adiós',
  };
  t.strictSame(fitting({ files: before, gone: { kept } }, { files: now }), { files: { kept } });
});

t.test('broken syntax is refused with its place, also in an outdated text', async (t) => {
  for (const broken of ['{name', '{count, plural, one {uno}}', '<link>aquí'])
    t.throws(() => fitting({ files: { broken } }, {}), /files: broken is not an ICU message/);
});

t.test('a translator is told what a language lacks', async (t) => {
  const command = join(import.meta.dirname, '..', 'plugins', 'untranslated-main.ts');
  const printed = execFileSync(process.execPath, [command, 'tlh'], { encoding: 'utf8' });
  t.strictSame(JSON.parse(printed), { missing: english, outdated: {} });
});

for (const tag of languageTags()) {
  const catalogs = readCatalogs(tag);

  t.test(`every text of ${tag} is an ICU message`, async (t) => {
    t.doesNotThrow(() => fitting(catalogs, english));
  });

  t.test(`no message of ${tag} is empty, or has an apostrophe that ICU would drop`, async (t) => {
    const all = Object.values(catalogs).flatMap((catalog) => Object.values(catalog));
    const isQuoting = (message: string) => (isPlain(message) ? /''/ : /'[{}<#']/).test(message);
    t.same(
      all.filter((message) => message.trim() === '' || isQuoting(message)),
      [],
    );
  });
}

t.test('each area is imported under its own name, and each of its keys is used', async (t) => {
  const engineAreas = Object.keys(readEngineTexts());
  for (const [area, catalog] of Object.entries(english)) {
    // The build reads these.
    if (engineAreas.includes(area) || ['language', 'too-old'].includes(area)) continue;
    const owners = sources.filter(({ text }) => text.includes(`/messages/en/${area}.json'`));
    t.ok(owners.length > 0, `${area} is imported`);
    for (const { text } of owners) t.match(text, `texts('${area}',`);
    const users = sources.filter((source) => owners.some((it) => uses(source, it.path)));
    const code = users.map(({ text }) => text).join('\n');
    t.same(
      Object.keys(catalog).filter((key) => !isNamed(key, code)),
      [],
      `${area} has no unused key`,
    );
  }
});

/** Keys may also stand in a table beside the files that import `t`. */
function uses({ path, text }: (typeof sources)[number], module: string): boolean {
  const imports = [...text.matchAll(/from '(\.[^']+)'/g)];
  return (
    dirname(path) === dirname(module) ||
    imports.some(([, it = '']) => resolve(dirname(path), it) === module)
  );
}

/** As a whole, by `ownError`, or as a template with one variable side of the last dot. */
function isNamed(key: string, code: string): boolean {
  const [, group, last] = /^(.*)\.([^.]+)$/.exec(key) ?? [];
  if (code.includes(`'${key}'`)) return true;
  if (group === undefined) return false;
  const isError = ['message', 'remedy'].includes(last ?? '') && code.includes(`t, '${group}'`);
  return isError || code.includes(`\`${group}.\${`) || code.includes(`}.${last}\``);
}
