// Adds the character maps of PDF.js to the build. A PDF in Chinese, Japanese or Korean may name one of them instead of
// containing it, and its text is blank without that file (mozilla/pdf.js#9380).

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'vite';
import { cmapPath } from '../src/features/files/preview/cmap-path.ts';

export function pdfCmaps(): Plugin {
  return {
    name: 'rockpool-pdf-cmaps',
    apply: 'build',
    generateBundle(_options, bundle) {
      // Test pages have no preview.
      if (!Object.keys(bundle).some((name) => name.includes('pdf.worker'))) return;
      const manifest = fileURLToPath(import.meta.resolve('pdfjs-dist/package.json'));
      const { version } = JSON.parse(readFileSync(manifest, 'utf8')) as { version: string };
      const directory = join(dirname(manifest), 'cmaps');
      // Their licence is one of these files.
      for (const name of readdirSync(directory)) {
        const source = readFileSync(join(directory, name));
        this.emitFile({ type: 'asset', fileName: cmapPath(version, name), source });
      }
    },
  };
}
