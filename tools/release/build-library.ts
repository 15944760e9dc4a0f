// Builds what programs import from the package: the library with its types, and `rockpool/room`, for the oldest Node of `engines`.

import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build, type Plugin } from 'rolldown';
import { isolatedDeclarationSync } from 'rolldown/experimental';
import { expandedType } from './expand-type.ts';

const SOURCES = join(import.meta.dirname, '..', '..', 'clients', 'desktop', 'src');
const ENTRY = 'connect.ts';
/** These files add to the interfaces of other files, so the entry need not name them. */
const ADDITIONS = 'features/*/api.ts';
const ACTION_TYPES = join('agent', 'action-types.ts');
const RELATIVE_NAME = /(?<=(?:from|import|module) ")(\.[^"]+)\.ts(?=")/g;

const NOT_IN_LIBRARY = '\0not-in-library';

/** Of all that is loaded on use, a program needs only the features' library.ts. The rest runs in the agent. */
const onlyLibraries: Plugin = {
  name: 'only-libraries',
  resolveId(source, _importer, { kind }) {
    return kind === 'dynamic-import' && source !== './library.ts' ? NOT_IN_LIBRARY : null;
  },
  load: (id) => (id === NOT_IN_LIBRARY ? '' : null),
};

/** `external`: the native modules, none of which the library may need. */
export async function buildLibrary(dist: string, external: readonly string[]): Promise<void> {
  const { output } = await build({
    input: join(SOURCES, ENTRY),
    platform: 'node',
    external: [...external],
    plugins: [onlyLibraries],
    transform: { target: 'node20' },
    // The packages that it shares with the agent also export what opens a database.
    treeshake: { moduleSideEffects: false },
    output: { file: join(dist, 'library', 'index.js'), format: 'esm', codeSplitting: false },
  });
  const foreign = output[0].imports.filter((name) => !name.startsWith('node:'));
  if (foreign.length > 0) throw new Error(`the library must not load ${foreign.join(', ')}`);
  writeDeclarations(join(dist, 'types'));
  await build({
    input: join(SOURCES, '..', '..', 'room', 'src', 'node.ts'),
    platform: 'node',
    external: [...external],
    transform: { target: 'node20' },
    output: { file: join(dist, 'library', 'room.js'), format: 'esm', codeSplitting: false },
  });
}

/** Writes those of the entry, and of all files that they name. */
export function writeDeclarations(directory: string): void {
  const files = new Set([ENTRY]);
  for (const file of files) {
    const { code, errors } = isolatedDeclarationSync(file, sourceOf(file));
    if (errors.length > 0) throw new Error(`${file}: ${errors[0]?.message}`);
    // The package has none of the workspaces, so a program's type checker would not find them.
    if (code.includes('from "@rockpool/')) throw new Error(`${file}: its types name a workspace`);
    for (const [, name] of code.matchAll(RELATIVE_NAME))
      files.add(join(dirname(file), `${name}.ts`));
    const path = join(directory, file.replace(/\.ts$/, '.d.ts'));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, code.replaceAll(RELATIVE_NAME, '$1.js'));
  }
}

function sourceOf(file: string): string {
  const path = join(SOURCES, file);
  if (file === ACTION_TYPES)
    return `export type ActionTypes = ${expandedType(path, 'ActionTypes')};`;
  const additions = file === ENTRY ? globSync(ADDITIONS, { cwd: SOURCES }).sort() : [];
  return readFileSync(path, 'utf8') + additions.map((it) => `import './${it}';\n`).join('');
}
