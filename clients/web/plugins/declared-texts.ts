// Finds the texts and errors that the engine declares. They are the English of the areas `engine-*`: one area for each layer or
// feature that has any, and `engine-errors` for the errors of the protocol and of the engine itself.

import { globSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';

type Table = Readonly<Record<string, string>>;
type Errors = Readonly<Record<string, { readonly message: string; readonly remedy: string }>>;

const ENGINE = join(import.meta.dirname, '..', '..', 'core', 'src');
const load = createRequire(join(ENGINE, 'index.ts'));

/** By area. */
export function declaredTexts(): Record<string, Table> {
  const areas: Record<string, Table> = {
    'engine-errors': textsOf({
      ...load('./base/errors.ts').ENGINE_ERRORS,
      ...load('@rockpool/protocol').ERRORS,
    }),
  };
  const paths = globSync(['*/texts.ts', 'features/*/{api,texts}.ts'], { cwd: ENGINE });
  for (const path of paths.sort()) {
    const exported = load(join(ENGINE, path));
    const apis = Object.values<{ readonly errors?: Errors }>(exported);
    const errors = Object.assign({}, ...apis.map(({ errors }) => errors));
    const table = basename(path) === 'api.ts' ? textsOf(errors) : exported.say.table;
    const area = `engine-${basename(dirname(path))}`;
    if (Object.keys(table).length > 0) areas[area] = { ...areas[area], ...table };
  }
  return areas;
}

function textsOf(errors: Errors): Table {
  const texts = Object.entries(errors).flatMap(([code, { message, remedy }]) => [
    [`${code}.message`, message],
    [`${code}.remedy`, remedy],
  ]);
  return Object.fromEntries(texts);
}
