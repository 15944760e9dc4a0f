// Shows a PDF page by page, using PDF.js.

import type { FileSource } from '@rockpool/client-core';
import { ChevronLeft, ChevronRight } from 'lucide-react';
import type { PDFDocumentProxy } from 'pdfjs-dist';
import libraryUrl from 'pdfjs-dist/legacy/build/pdf.min.mjs?url';
import workerUrl from 'pdfjs-dist/legacy/build/pdf.worker.min.mjs?url';
import jbig2Url from 'pdfjs-dist/wasm/jbig2.wasm?url';
import openjpegUrl from 'pdfjs-dist/wasm/openjpeg.wasm?url';
import { useEffect, useRef, useState } from 'react';
import english from '../../../../messages/en/preview.json' with { type: 'json' };
import { trustedWorkerUrl } from '../../../platform/adapters/trusted-types.ts';
import { texts } from '../../../platform/language/texts.ts';
import { IconButton } from '../../../ui/button.tsx';
import { IMAGE_PIXELS_MAX } from '../../../ui/shown-images.ts';
import { cmapPath } from './cmap-path.ts';

const t = texts('preview', english);

/** A page is drawn with this many pixels on its longer side, enough to read small print after zooming in. */
const PAGE_PIXELS = 2400;

export function PdfPages({ file }: { readonly file: FileSource }) {
  const [pdf, setPdf] = useState<PDFDocumentProxy | 'failed'>();
  const [page, setPage] = useState(1);
  useEffect(() => {
    const closing = new AbortController();
    openPdf(file, closing.signal).then(setPdf, () => closing.signal.aborted || setPdf('failed'));
    return () => closing.abort();
  }, [file]);
  if (pdf === undefined) return <p role="status">{t('opening')}</p>;
  if (pdf === 'failed') return <p role="alert">{t('noPdf')}</p>;
  const pages = pdf.numPages;
  return (
    <>
      {pages > 1 && (
        <div className="viewer-pages">
          <IconButton
            label={t('previousPage')}
            icon={<ChevronLeft />}
            aria-disabled={page === 1}
            onClick={() => setPage(Math.max(1, page - 1))}
          />
          <p role="status">{t('pageOf', { page, pages })}</p>
          <IconButton
            label={t('nextPage')}
            icon={<ChevronRight />}
            aria-disabled={page === pages}
            onClick={() => setPage(Math.min(pages, page + 1))}
          />
        </div>
      )}
      <Page key={page} pdf={pdf} number={page} />
    </>
  );
}

/** The page's text is put inside the canvas element, where screen readers find it. */
function Page({ pdf, number }: { readonly pdf: PDFDocumentProxy; readonly number: number }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [text, setText] = useState<string | null>('');
  useEffect(() => {
    draw(pdf, number, canvas.current).then(setText, () => setText(null));
  }, [pdf, number]);
  return text === null ? <p role="alert">{t('noPdf')}</p> : <canvas ref={canvas}>{text}</canvas>;
}

/** Draws a page on the canvas, and returns the page's text. */
async function draw(pdf: PDFDocumentProxy, number: number, canvas: HTMLCanvasElement | null) {
  const page = await pdf.getPage(number);
  const { width, height } = page.getViewport({ scale: 1 });
  const viewport = page.getViewport({ scale: PAGE_PIXELS / Math.max(width, height) });
  Object.assign(canvas ?? {}, { width: viewport.width, height: viewport.height });
  await page.render({ canvas, viewport }).promise;
  const { items } = await page.getTextContent();
  page.cleanup();
  return items.map((item) => ('str' in item ? item.str + (item.hasEOL ? '\n' : '') : '')).join('');
}

/**
 * Scanned documents need these image decoders. No fonts are supplied: the system's fonts replace those that a document
 * does not embed.
 */
const DECODERS = new Map([
  ['jbig2.wasm', jbig2Url],
  ['openjpeg.wasm', openjpegUrl],
]);

/** The name of a character map comes from the untrusted PDF, so it is checked against path traversal. */
const CMAP_NAME = /^[\w-]+\.bcmap$/;

/** Returns the class through which PDF.js fetches the data files that a document needs. */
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

/**
 * Opens a PDF with PDF.js, which is loaded from the servers at first use and runs none of a document's scripts.
 * The `closed` signal destroys the document and terminates its worker.
 */
async function openPdf(file: FileSource, closed: AbortSignal): Promise<PDFDocumentProxy> {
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
    // A failure is ignored, because the next line terminates the worker whatever state it is in.
    task.destroy().catch(() => {});
    port.terminate();
  });
  const failed = new Promise<never>((_, reject) => port.addEventListener('error', reject));
  return Promise.race([task.promise, failed]);
}
