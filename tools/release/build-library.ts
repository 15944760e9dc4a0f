// Builds what programs import from the package: one file of JavaScript for the oldest Node of `engines`, and its types.

import { spawnSync } from 'node:child_process';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'rolldown';

const ROOT = join(import.meta.dirname, '..', '..');
const ENTRY = 'clients/desktop/src/connect.ts';
/** These files add to the interfaces of other files, so no declaration needs to import them. */
const ADDITIONS = 'clients/{core,desktop}/src/features/*/api.ts';
/** The workspaces whose types those of the library may name. */
const SOURCES = ['clients/desktop/src', 'clients/core/src', 'protocol/src'];
const SPECIFIER = /(?<=(?:from|import|module) ['"]|import\(['"])[^'"]+/g;
const NOT_IN_LIBRARY = '\0not-in-library';

/** Of all that a feature loads on use, a program needs only its library.ts. */
const onlyLibraries: Plugin = {
  name: 'only-libraries',
  resolveId(source, importer = '') {
    const isOfFeature = /desktop.src.features.[\w-]+.index\.ts$/.test(importer);
    return isOfFeature && source !== './library.ts' ? NOT_IN_LIBRARY : null;
  },
  load: (id) => (id === NOT_IN_LIBRARY ? '' : null),
};

/** `external`: the native modules, none of which the library may need. */
export async function buildLibrary(dist: string, external: readonly string[]): Promise<void> {
  const { output } = await build({
    input: join(ROOT, ENTRY),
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
}

/** Writes those of the entry and of all files that they name, as they lie in the repository, and an index.d.ts. */
export function writeDeclarations(directory: string): void {
  const emitted = mkdtempSync(join(tmpdir(), 'rockpool-types-'));
  try {
    const problems = emitDeclarations(emitted);
    const additions = globSync(ADDITIONS, { cwd: ROOT }).sort();
    const files = new Set([ENTRY, ...additions]);
    for (const file of files) {
      const name = file.replace(/\.ts$/, '.d.ts');
      if (!existsSync(join(emitted, name)))
        throw new Error(`${file} has no declarations:\n${problems}`);
      const code = readFileSync(join(emitted, name), 'utf8').replace(
        /^(?!\s*(\/\*|\*)).*/gm,
        (line) =>
          line.replace(SPECIFIER, (specifier) => {
            const target = resolved(file, specifier);
            files.add(target);
            return specifierOf(relative(dirname(file), target));
          }),
      );
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), code);
    }
    const imports = additions.map((file) => `import '${specifierOf(file)}';\n`);
    writeFileSync(
      join(directory, 'index.d.ts'),
      `${imports.join('')}export * from '${specifierOf(ENTRY)}';\n`,
    );
  } finally {
    rmSync(emitted, { recursive: true });
  }
}

/** Returns what the compiler has printed. A problem matters only if it is in a file that the library's types name. */
function emitDeclarations(outDir: string): string {
  const compilerOptions = {
    ...{ noEmit: false, noCheck: true, declaration: true, emitDeclarationOnly: true },
    ...{
      outDir,
      rootDir: ROOT,
      types: ['node'],
      typeRoots: [join(ROOT, 'node_modules', '@types')],
    },
  };
  const include = SOURCES.map((folder) => join(ROOT, folder));
  const project = { extends: join(ROOT, 'tsconfig.base.json'), compilerOptions, include };
  writeFileSync(join(outDir, 'tsconfig.json'), JSON.stringify(project));
  const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  return spawnSync(process.execPath, [tsc, '--project', outDir], { encoding: 'utf8' }).stdout;
}

/** The path in the repository. The package has no other packages' types, and a program need not have those of Node. */
function resolved(importer: string, specifier: string): string {
  if (specifier.startsWith('.')) return join(dirname(importer), specifier);
  if (!specifier.startsWith('@rockpool/'))
    throw new Error(`${importer}: its types name ${specifier}`);
  return relative(ROOT, fileURLToPath(import.meta.resolve(specifier)));
}

function specifierOf(path: string): string {
  return `${path.startsWith('.') ? '' : './'}${path.replace(/\.ts$/, '.js')}`;
}
