// The dialog that shows a PDF, a text or a media player, as large as the window allows.

import type { ActionResult, FileEntry, FileSource, Id } from '@rockpool/client-core';
import { useEffect, useRef, useState } from 'react';
import english from '../../../../messages/en/preview.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { loadedSoon } from '../../../platform/loaded-on-use.ts';
import { logged } from '../../../platform/log.ts';
import { useServices } from '../../../platform/services.ts';
import { isFocusLost } from '../../../shell/focus.ts';
import { previewKind, shownType } from '../../../shell/pictures/preview-kind.ts';
import { Button } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { bytesInWords } from '../../../ui/words.ts';
import { mediaUrl } from './media-url.ts';
import { PdfPages } from './pdf-pages.tsx';
import './preview.css';

const t = texts('preview', english);

const TEXT_BYTES_MAX = 500_000;

const decoder = loadedSoon(async () => (await import('@rockpool/protocol/decode-text')).decodeText);

type Props = { readonly entry: FileEntry; readonly poolId: Id };

export function ViewerDialog({ entry, poolId, onClose }: Props & { readonly onClose: () => void }) {
  const kind = previewKind(entry);
  if (kind === undefined || !(kind === 'audio' || entry.transfer.state === 'complete')) return null;
  return (
    <Dialog title={entry.name} onClose={onClose}>
      <div className="viewer" data-kind={kind}>
        <OpenedFile entry={entry} poolId={poolId} />
      </div>
    </Dialog>
  );
}

export function OpenedFile({ entry, poolId }: Props) {
  const { rockpool } = useServices();
  const [opened, setOpened] = useState<ActionResult<FileSource>>();
  useEffect(() => {
    void rockpool.openFile(poolId, entry.id, { isEarly: true }).then(setOpened);
  }, [rockpool, poolId, entry.id]);
  if (opened === undefined) return <p role="status">{t('opening')}</p>;
  if (!opened.ok) return <Failure error={opened.error} />;
  return <Content file={opened.value} />;
}

/** Shows a PDF, a text, audio or video. Images are not supported here. */
export function Content({ file }: { readonly file: FileSource }) {
  const kind = previewKind(file);
  if (kind === 'pdf') return <PdfPages file={file} />;
  return kind === 'text' ? <Text file={file} /> : <Player file={file} />;
}

function Player({ file }: { readonly file: FileSource }) {
  const { blobs } = useServices();
  const [url, setUrl] = useState<string>();
  const [fault, setFault] = useState<'unplayable' | 'unavailable'>();
  const fail = (first: typeof fault) => setFault((before) => before ?? first);
  const [lacksPicture, setLacksPicture] = useState(false);
  const isStopped = fault !== undefined;
  /** The playback position is remembered, so that playing resumes there after an interruption. */
  const seconds = useRef(0);
  const rememberPosition = (event: { readonly currentTarget: HTMLMediaElement }) => {
    seconds.current = event.currentTarget.currentTime;
  };
  useEffect(() => {
    if (isStopped) return;
    const typed = { ...file, mediaType: shownType(file) ?? '' };
    const opening = mediaUrl(typed, blobs, () => setFault('unavailable')).catch(
      logged('A file was not opened for playing.'),
    );
    void opening.then((media) => (media ? setUrl(media.url) : setFault('unavailable')));
    return () => {
      setUrl(undefined);
      void opening.then((media) => media?.release());
    };
  }, [file, blobs, isStopped]);
  if (isStopped) {
    return (
      <>
        <p role="alert">{t(fault)}</p>
        {fault === 'unavailable' && (
          <div className="dialog-actions">
            <Button onClick={() => setFault(undefined)}>{t('tryAgain')}</Button>
          </div>
        )}
      </>
    );
  }
  const Element = previewKind(file) === 'video' ? 'video' : 'audio';
  return (
    url && (
      <>
        <Element
          src={url}
          aria-label={file.name}
          controls
          autoPlay
          playsInline
          onLoadedMetadata={({ currentTarget }) => {
            if (seconds.current > 0) currentTarget.currentTime = seconds.current;
            // If a browser cannot decode the video track, it plays the audio and reports no error.
            setLacksPicture('videoWidth' in currentTarget && currentTarget.videoWidth === 0);
            if (isFocusLost()) currentTarget.focus();
          }}
          onSeeking={rememberPosition}
          onTimeUpdate={rememberPosition}
          onError={() => fail('unplayable')}
        />
        {lacksPicture && <p role="alert">{t('noPicture')}</p>}
      </>
    )
  );
}

function Text({ file }: { readonly file: FileSource }) {
  const [text, setText] = useState<string>();
  const [fault, setFault] = useState<'notText' | 'notRead'>();
  useEffect(() => {
    const isCut = file.size > TEXT_BYTES_MAX;
    Promise.all([decoder.load(), file.read(0, TEXT_BYTES_MAX)]).then(
      ([decodeText, content]) => {
        const decoded = decodeText(content, { isCut });
        setText(decoded);
        setFault(decoded === undefined ? 'notText' : undefined);
      },
      () => setFault('notRead'),
    );
  }, [file]);
  if (fault !== undefined) return <p role="alert">{t(fault)}</p>;
  return (
    <>
      {file.size > TEXT_BYTES_MAX && (
        <p className="soft small">{t('textCut', { size: bytesInWords(TEXT_BYTES_MAX) })}</p>
      )}
      <pre dir="auto">{text}</pre>
    </>
  );
}
