// Builds `/room.js`, which is `rockpool/room` for browsers. As part of this build it is in every place where a node is.

import { join } from 'node:path';
import { build, type Plugin, type Rolldown } from 'vite';
import { BUILD_TARGET } from './oldest-browsers.ts';

const ROOT = join(import.meta.dirname, '..');

export function roomModule(plugins: readonly Plugin[]): Plugin {
  return {
    name: 'rockpool-room-module',
    apply: 'build',
    enforce: 'post',
    async generateBundle(_options, bundle) {
      // Test pages do not need it.
      if (bundle['index.html'] === undefined) return;
      this.emitFile({ type: 'asset', fileName: 'room.js', source: await bundleRoom(plugins) });
    },
  };
}

export async function bundleRoom(plugins: readonly Plugin[]): Promise<string> {
  const built = (await build({
    root: ROOT,
    configFile: false,
    publicDir: false,
    logLevel: 'warn',
    plugins: [...plugins],
    build: {
      write: false,
      modulePreload: false,
      target: BUILD_TARGET,
      rolldownOptions: {
        input: join(ROOT, '..', 'room', 'src', 'browser.ts'),
        preserveEntrySignatures: 'strict',
        output: { format: 'es', codeSplitting: false },
      },
    },
  })) as Rolldown.RolldownOutput;
  return built.output[0].code;
}
