import type { FileSource } from '@rockpool/client-core';
import { ChevronLeft, ChevronRight } from 'lucide-react';
import type { PDFDocumentProxy } from 'pdfjs-dist';
import { useEffect, useRef, useState } from 'react';
import { IconButton } from '../../../ui/button.tsx';
import { openPdf } from './open-pdf.ts';
import { t } from './texts.ts';

/** Of the longer side. Enough to read small print after zooming in. */
const PAGE_PIXELS = 2400;

/** Shows a PDF page by page. */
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

/** Screen readers get the text inside the canvas. */
function Page({ pdf, number }: { readonly pdf: PDFDocumentProxy; readonly number: number }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [text, setText] = useState<string | null>('');
  useEffect(() => {
    draw(pdf, number, canvas.current).then(setText, () => setText(null));
  }, [pdf, number]);
  return text === null ? <p role="alert">{t('noPdf')}</p> : <canvas ref={canvas}>{text}</canvas>;
}

/** Returns the text of the page. */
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
