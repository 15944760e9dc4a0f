import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import react from '@vitejs/plugin-react';
import { defineConfig, type Plugin } from 'vite';
import { CHUNK_GROUPS } from './plugins/chunks.ts';
import { pageLicenses } from './plugins/licenses.ts';
import { messages } from './plugins/messages.ts';
import { BUILD_TARGET, tooOldPage } from './plugins/oldest-browsers.ts';
import { pdfCmaps } from './plugins/pdf-cmaps.ts';
import { roomModule } from './plugins/room-module.ts';
import { serviceWorker } from './plugins/service-worker.ts';

/** Files that browsers load; source maps are only for developers. */
const COMPRESSED = /\.(css|html|js|mjs|svg|txt|wasm|webmanifest)$/;
/** Brotli would add ten seconds to each build. */
const GZIP_ONLY = /\.(mjs|wasm)$/;

/** Compresses each text file at build time instead of for every response. */
function precompress(): Plugin {
  let directory = '';
  return {
    name: 'rockpool-precompress',
    apply: 'build',
    configResolved({ root, build }) {
      directory = resolve(root, build.outDir);
    },
    closeBundle() {
      // Test pages are served as they are.
      if (!existsSync(join(directory, 'index.html'))) return;
      for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
        if (!COMPRESSED.test(name)) continue;
        const content = readFileSync(join(directory, name));
        if (!GZIP_ONLY.test(name))
          writeFileSync(join(directory, `${name}.br`), brotliCompressSync(content));
        writeFileSync(join(directory, `${name}.gz`), gzipSync(content, { level: 9 }));
      }
    },
  };
}

/** Names the release in the page, for `rockpool doctor`. */
function nameVersion(): Plugin {
  const manifest = readFileSync(join(import.meta.dirname, '..', '..', 'package.json'), 'utf8');
  const { version } = JSON.parse(manifest) as { readonly version: string };
  return {
    name: 'rockpool-version',
    transformIndexHtml: () => [
      { tag: 'meta', attrs: { name: 'version', content: version }, injectTo: 'head' },
    ],
  };
}

const licenses = pageLicenses();

// The page has a strict Content-Security-Policy: nothing inline, nothing from other origins.
export default defineConfig({
  plugins: [
    react(),
    messages(),
    nameVersion(),
    tooOldPage(),
    pdfCmaps(),
    licenses.collect,
    serviceWorker([licenses.collect]),
    roomModule([licenses.collect]),
    licenses.emit,
    precompress(),
  ],
  // The test runner installs an older React in the workspace root.
  resolve: { dedupe: ['react', 'react-dom'] },
  build: {
    target: BUILD_TARGET,
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    sourcemap: true,
    // Otherwise the order of the rules would depend on which dialog was opened first.
    cssCodeSplit: false,
    // e2e/test/first-load.test.ts watches what is transferred.
    chunkSizeWarningLimit: 1_000,
    rolldownOptions: { output: { codeSplitting: { groups: CHUNK_GROUPS } } },
  },
  worker: { format: 'es', plugins: () => [licenses.collect] },
});
