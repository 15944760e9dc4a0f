// How the `rockpool` command is bundled, for the package and for tests.

import { realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BuildOptions, Plugin } from 'rolldown';

const ROOT = join(import.meta.dirname, '..', '..');

/** The command, and every module that a thread or a child process loads by its file name. */
const ENTRIES = {
  main: 'bin/main.ts',
  demo: 'e2e/demo.ts',
  'thread-main': 'cluster/src/thread/thread-main.ts',
  'tray-main': 'clients/desktop/src/features/tray/tray-main.ts',
  'watchdog-main': 'clients/desktop/src/features/tray/watchdog-main.ts',
  'batch-worker': 'stun/src/batched/batch-worker.ts',
  'directory-machine': 'server/src/directory-machine.ts',
};

const MODULE_URL = /new URL\('\.\/([\w-]+)\.ts', import\.meta\.url\)/g;

/** Replaces .ts by .js in the URLs of entries. The rest stays right, because all entries are in one directory. */
const moduleUrls: Plugin = {
  name: 'module-urls',
  transform(code, id) {
    if (id.includes('node_modules')) return null;
    return code.replaceAll(MODULE_URL, (_, name: string) => {
      if (!(name in ENTRIES)) throw new Error(`${id}: add ${name}.ts to the entries of the bundle`);
      return `new URL('./${name}.js', import.meta.url)`;
    });
  },
};

/** The demo shares code with the journeys. Their runner does not start from a bundle, and would double the build's memory. */
const noTestRunner: Plugin = {
  name: 'no-test-runner',
  resolveId: {
    filter: { id: /^(@playwright\/test|tap)$/ },
    handler(source, importer) {
      throw new Error(`${importer} is part of the package, and must not import ${source}`);
    },
  },
};

/** Matches these modules. A module that has been renamed stops the build, because it would slow down every command. */
function modules(...paths: readonly string[]): (id: string) => boolean {
  const files = new Set(paths.map((path) => realpathSync(join(ROOT, `${path}.ts`))));
  return (id) => files.has(resolve(id));
}

/**
 * What nearly every command loads. By itself the bundler makes 80 files of it, and loading a file costs more than its code.
 * Each group also takes what its modules import, unless an earlier group has that. Servers use the first two.
 */
const groups = [
  {
    name: 'common',
    test: modules(
      'protocol/src/encoding/schema',
      'storage/src/whole-file',
      ...['directories', 'host-system', 'local-socket', 'stopping'].map((it) => `system/src/${it}`),
    ),
  },
  { name: 'cli', test: modules('cli/src/index') },
  {
    name: 'agent-client',
    test: modules(
      ...['load-command', 'agent/act', 'cli/with-agent', 'cli/local-time', 'cli/text-table'].map(
        (it) => `clients/desktop/src/${it}`,
      ),
    ),
  },
];

/** `external`: the packages that are installed beside the bundle. */
export function bundleOptions(dir: string, external: string[]): BuildOptions {
  return {
    cwd: ROOT,
    input: ENTRIES,
    platform: 'node',
    external,
    // Some packages have a main file that bundlers cannot follow.
    resolve: { mainFields: ['module', 'main'] },
    plugins: [moduleUrls, noTestRunner],
    output: {
      dir,
      format: 'esm',
      entryFileNames: '[name].js',
      chunkFileNames: '[name]-[hash].js',
      codeSplitting: { groups },
    },
  };
}
