// Opens a PDF with PDF.js, which is loaded from the servers at first use. It draws pages, and runs no script of a document.

import type { FileSource } from '@rockpool/client-core';
import type { PDFDocumentProxy } from 'pdfjs-dist';
import libraryUrl from 'pdfjs-dist/legacy/build/pdf.min.mjs?url';
import workerUrl from 'pdfjs-dist/legacy/build/pdf.worker.min.mjs?url';
import jbig2Url from 'pdfjs-dist/wasm/jbig2.wasm?url';
import openjpegUrl from 'pdfjs-dist/wasm/openjpeg.wasm?url';
import { trustedWorkerUrl } from '../../../platform/adapters/trusted-types.ts';
import { IMAGE_PIXELS_MAX } from '../../../ui/shown-images.ts';
import { cmapPath } from './cmap-path.ts';

/** Scanned documents need these. Fonts that a document does not contain are replaced by the system's. */
const DECODERS = new Map([
  ['jbig2.wasm', jbig2Url],
  ['openjpeg.wasm', openjpegUrl],
]);

/** The document chooses this name, so it must not lead to another path. */
const CMAP_NAME = /^[\w-]+\.bcmap$/;

/** The class through which PDF.js of this version asks for the files that a document needs. */
function dataFiles(version: string) {
  return class {
    async fetch({ filename }: { readonly filename: string }): Promise<Uint8Array> {
      const isCmap = CMAP_NAME.test(filename);
      const url = isCmap ? `/${cmapPath(version, filename)}` : DECODERS.get(filename);
      const response = url === undefined ? undefined : await fetch(url);
      if (!response?.ok) throw new Error(`${filename} is no part of this page`);
      return new Uint8Array(await response.arrayBuffer());
    }
  };
}

/** `closed` ends the document and its worker. */
export async function openPdf(file: FileSource, closed: AbortSignal): Promise<PDFDocumentProxy> {
  const loading: Promise<typeof import('pdfjs-dist')> = import(/* @vite-ignore */ libraryUrl);
  const [pdfjs, data] = await Promise.all([loading, file.read(0, file.size)]);
  closed.throwIfAborted();
  const port = new Worker(trustedWorkerUrl(workerUrl), { type: 'module' });
  const verbosity = pdfjs.VerbosityLevel.ERRORS;
  const task = pdfjs.getDocument({
    data,
    verbosity,
    worker: pdfjs.PDFWorker.create({ port, verbosity }),
    BinaryDataFactory: dataFiles(pdfjs.version),
    maxImageSize: IMAGE_PIXELS_MAX,
  });
  closed.addEventListener('abort', () => {
    task.destroy().catch(() => {});
    port.terminate();
  });
  const failed = new Promise<never>((_, reject) => port.addEventListener('error', reject));
  return Promise.race([task.promise, failed]);
}
