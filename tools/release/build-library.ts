// Builds what programs import from the package: one file of JavaScript for the oldest Node of `engines`, and its types.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'rolldown';
import { isolatedDeclarationSync } from 'rolldown/experimental';

const SOURCES = join(import.meta.dirname, '..', '..', 'clients', 'desktop', 'src');
const ENTRY = 'connect.ts';
const RELATIVE_IMPORT = /from "(\.[^"]+)\.ts"/g;

/** `external`: the native modules, none of which the library may need. */
export async function buildLibrary(dist: string, external: readonly string[]): Promise<void> {
  const { output } = await build({
    input: join(SOURCES, ENTRY),
    platform: 'node',
    external: [...external],
    transform: { target: 'node20' },
    // The packages that it shares with the agent also export what opens a database.
    treeshake: { moduleSideEffects: false },
    output: { file: join(dist, 'library', 'index.js'), format: 'esm' },
  });
  const foreign = output[0].imports.filter((name) => !name.startsWith('node:'));
  if (foreign.length > 0) throw new Error(`the library must not load ${foreign.join(', ')}`);
  writeDeclarations(join(dist, 'types'));
}

/** Those of the entry, and of all files that they name. */
export function writeDeclarations(directory: string): void {
  const files = new Set([ENTRY]);
  for (const file of files) {
    const { code, errors } = isolatedDeclarationSync(
      file,
      readFileSync(join(SOURCES, file), 'utf8'),
    );
    if (errors.length > 0) throw new Error(`${file}: ${errors[0]?.message}`);
    // The package has none of the workspaces, so a program's type checker would not find them.
    if (code.includes('from "@rockpool/')) throw new Error(`${file}: its types name a workspace`);
    for (const [, name] of code.matchAll(RELATIVE_IMPORT))
      files.add(join(dirname(file), `${name}.ts`));
    const path = join(directory, file.replace(/\.ts$/, '.d.ts'));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, code.replaceAll(RELATIVE_IMPORT, 'from "$1.js"'));
  }
}
