// Every language says everything, with the same arguments, and nothing is said that no code uses.
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import t from 'tap';
import { languageTags, readCatalogs, readEngineTexts } from '../plugins/catalog-files.ts';
import { type Element, LITERAL, parse } from '../plugins/compile-catalog.ts';
import { isPlain } from '../src/platform/language/plain-message.ts';

const english = readCatalogs('en');
const sources = globSync(join(import.meta.dirname, '..', 'src', '**', '*.{ts,tsx}')).map(
  (path) => ({ path, text: readFileSync(path, 'utf8') }),
);

for (const tag of languageTags()) {
  const catalogs = readCatalogs(tag);

  t.test(`${tag} has exactly the English areas, keys and arguments`, async (t) => {
    t.strictSame(outline(catalogs), outline(english));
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
    if (engineAreas.includes(area) || area === 'too-old') continue;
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

function outline(catalogs: typeof english): Record<string, string> {
  const entries = Object.entries(catalogs).flatMap(([area, catalog]) =>
    Object.entries(catalog).map(([key, message]) => [
      `${area}: ${key}`,
      [...new Set(namesIn(parse(message)))].sort().join(),
    ]),
  );
  return Object.fromEntries(entries);
}

/** Arguments, tags and the cases of `select`. Those of `plural` differ between languages. */
function namesIn(elements: readonly Element[]): string[] {
  return elements.flatMap((element) => {
    if (element.type === LITERAL || !('value' in element)) return [];
    if ('children' in element) return [`<${element.value}>`, ...namesIn(element.children)];
    if (!('options' in element)) return element.value;
    return Object.entries(element.options).flatMap(([option, { value }]) => [
      'pluralType' in element ? element.value : `${element.value}=${option}`,
      ...namesIn(value),
    ]);
  });
}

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
