// Builds `/sw.js`. It lists the files of its build, so it changes whenever one of them does, and browsers then install it.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin, type Rolldown } from 'vite';
import type { Build } from '../src/platform/service-worker/build.ts';
import { languageOf, messages } from './messages.ts';
import { BUILD_TARGET } from './oldest-browsers.ts';

const ROOT = join(import.meta.dirname, '..');
const PAGE = 'index.html';
/** The decoders of PDF and HEIC and the character maps take megabytes, so only those who need them load them. */
const NOT_CACHED = /\.(map|mjs|wasm)$|^assets\/(cmaps|too-old-texts)-|^sw-remove\.js$/;

export function serviceWorker(plugins: readonly Plugin[] = []): Plugin {
  return {
    name: 'rockpool-service-worker',
    apply: 'build',
    enforce: 'post',
    async generateBundle(_options, bundle) {
      const page = bundle[PAGE];
      // Test pages have no service worker.
      if (page?.type !== 'asset') return;
      const described = describeBuild(Object.values(bundle), String(page.source));
      const engine = await bundleScript('start/start-sender.ts', plugins);
      const emitted = this.emitFile({ type: 'asset', name: 'sender.js', source: engine });
      const whole: Build = { ...described, sender: `/${this.getFileName(emitted)}` };
      const define = { BUILD: JSON.stringify(whole) };
      const source = await bundleScript('platform/service-worker/main.ts', plugins, define);
      this.emitFile({ type: 'asset', fileName: 'sw.js', source });
    },
  };
}

function describeBuild(
  outputs: readonly Rolldown.OutputBundle[string][],
  page: string,
): Omit<Build, 'sender'> {
  const isCached = (name: string) => name !== PAGE && !NOT_CACHED.test(name);
  const publicNames = readdirSync(join(ROOT, 'public')).filter(isCached).sort();
  const names = outputs.map(({ fileName }) => fileName).filter(isCached);
  // The names of the other files are hashes already.
  const hash = createHash('sha256').update(page).update(names.sort().join());
  for (const name of publicNames) hash.update(readFileSync(join(ROOT, 'public', name)));
  const entry = outputs.find((output) => output.type === 'chunk' && output.isEntry);
  const translations = outputs.flatMap((output) => {
    const tags =
      output.type === 'chunk' ? output.moduleIds.flatMap((id) => languageOf(id) ?? []) : [];
    return tags.map((tag) => [tag, `/${output.fileName}`] as const);
  });
  const paths = [...names, ...publicNames].map((name) => `/${name}`);
  return {
    id: hash.digest('hex').slice(0, 16),
    entry: `/${entry?.fileName}`,
    files: paths.filter((path) => translations.every(([, it]) => it !== path)),
    translations: Object.fromEntries(translations),
  };
}

/** One classic script, because older versions of Firefox run no module as a service worker. */
async function bundleScript(
  path: string,
  plugins: readonly Plugin[],
  define = {},
): Promise<string> {
  const built = (await build({
    root: ROOT,
    configFile: false,
    publicDir: false,
    logLevel: 'warn',
    plugins: [messages(), ...plugins],
    // Only Vite's helper for preloading uses `import.meta`, and one script has nothing to preload.
    define: { ...define, 'import.meta': '{}' },
    build: {
      write: false,
      modulePreload: false,
      chunkSizeWarningLimit: 1_000,
      target: BUILD_TARGET,
      rolldownOptions: {
        input: join(ROOT, 'src', path),
        output: { format: 'iife' },
      },
    },
  })) as Rolldown.RolldownOutput;
  return built.output[0].code;
}
