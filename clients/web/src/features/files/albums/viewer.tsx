// The full-screen viewer for photos and videos.

import type { FileEntry, Id, PoolView } from '@rockpool/client-core';
import {
  ChevronLeft,
  ChevronRight,
  Download,
  Ellipsis,
  MessageSquareText,
  Share2,
  X,
  ZoomIn,
} from 'lucide-react';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react';
import { createPortal } from 'react-dom';
import { openEntry } from '../../../platform/place/use-place.ts';
import { albumKey } from '../../../shell/message/albums.ts';
import { withoutMarkup } from '../../../shell/message/markdown.ts';
import { previewKind } from '../../../shell/pictures/preview-kind.ts';
import { Button, IconButton } from '../../../ui/button.tsx';
import { shownName } from '../../../ui/distinct-name.ts';
import { dateInWords } from '../../../ui/words.ts';
import { SaveFiles } from '../save-files.tsx';
import { canShareFiles } from '../share-files.ts';
import { t as ofFiles } from '../texts.ts';
import { DownloadStatus } from './arrival.tsx';
import { type Size, Slide } from './slide.tsx';
import { type SlideData, useSwipe } from './swipe.ts';
import { t } from './texts.ts';
import { requestedMenu } from './wanted-menu.ts';
import './viewer.css';

const SIZE_UNKNOWN = { width: 1600, height: 1200 };
/** PhotoSwipe never enlarges a slide beyond its size, so a video is given this size to make it fill the screen. */
const VIDEO_SIDE_PIXELS = 4096;

interface ViewerProps {
  readonly pool: PoolView;
  /** The file that is shown first. */
  readonly entry: FileEntry;
  readonly onClose: () => void;
}

/** Shows a file of the conversation among the others of its album. */
export function AlbumViewer(props: ViewerProps) {
  const key = albumKey(props.entry);
  const files = props.pool.files.filter((file) =>
    key === undefined ? file === props.entry : albumKey(file) === key,
  );
  return <Viewer {...props} files={files} isAlbum />;
}

export function Viewer(
  props: ViewerProps & { readonly files: readonly FileEntry[]; readonly isAlbum?: boolean },
) {
  const { pool, files, onClose } = props;
  const [shownId, setShownId] = useState(props.entry.id);
  const [hasControls, setHasControls] = useState(true);
  const [saved, setSaved] = useState<{ files: readonly FileEntry[]; isShared?: true }>();
  const { dialog, stage, setStage } = useFullScreenDialog();
  const joined = files.map(({ id }) => id).join();
  const ids = useMemo(() => joined.split(','), [joined]);
  const sizes = useRef(new Map<Id, Size>());
  const fileOf = (id: Id) => files.find((file) => file.id === id);
  const dataOf = (id: Id) => slideData(fileOf(id), sizes.current.get(id));
  const swipe = useSwipe({
    ...{ parent: stage, ids, shownId, dataOf, onClose },
    onShown: setShownId,
    onTap: () => setHasControls(!hasControls),
  });
  const resize = (id: Id, size: Size) => {
    sizes.current.set(id, size);
    swipe.resize(id);
  };
  const at = ids.indexOf(shownId);
  const shown = files[at] ?? props.entry;
  const caption = pool.entries.findLast(({ id }) => id === shown.album?.captionId);
  const isComplete = ({ transfer }: FileEntry) => transfer.state === 'complete';
  const showInConversation = () => {
    if (props.isAlbum) requestedMenu.set(shown.id);
    openEntry(pool.id, shown.id);
  };
  return createPortal(
    <dialog
      ref={dialog}
      className="full-viewer"
      aria-label={t('viewer')}
      data-controls={hasControls}
      onKeyDown={() => setHasControls(true)}
      // React also bubbles the `close` event of a dialog that was opened from the viewer, so the target is checked.
      onClose={({ target, currentTarget }) => target === currentTarget && onClose()}
    >
      <header className="full-viewer-head">
        <IconButton label={t('close')} icon={<X />} onClick={() => dialog.current?.close()} />
        <p className="full-viewer-title" role="status">
          <bdi>{shownName(shown.author)}</bdi>
          <span className="small">
            {files.length > 1 && `${t('place', { place: at + 1, count: files.length })} · `}
            {dateInWords(shown.timeMs, 'shortDayAndTime')}
          </span>
        </p>
        {previewKind(shown) === 'image' && (
          <span className="full-viewer-zoom">
            <IconButton label={t('zoom')} icon={<ZoomIn />} onClick={swipe.toggleZoom} />
          </span>
        )}
        {canShareFiles([shown]) && (
          <IconButton
            label={ofFiles('named.share', { name: shown.name })}
            icon={<Share2 />}
            onClick={() => setSaved({ files: [shown], isShared: true })}
          />
        )}
        {isComplete(shown) && (
          <IconButton
            label={ofFiles('named.save', { name: shown.name })}
            icon={<Download />}
            onClick={() => setSaved({ files: [shown] })}
          />
        )}
        <IconButton
          label={t(props.isAlbum ? 'actions' : 'showInConversation')}
          icon={props.isAlbum ? <Ellipsis /> : <MessageSquareText />}
          onClick={showInConversation}
        />
      </header>
      <div ref={setStage} />
      {swipe.boxes.map(({ key, id, element }) => {
        const entry = fileOf(id);
        const slide = entry && (
          <Slide
            entry={entry}
            poolId={pool.id}
            isShown={id === shownId}
            onSize={(size) => resize(id, size)}
          />
        );
        return createPortal(slide, element, key);
      })}
      {files.length > 1 && <Arrows at={at} count={files.length} onStep={swipe.step} />}
      <footer className="full-viewer-foot" data-kind={previewKind(shown)}>
        {caption?.kind === 'text' && (
          <p className="full-viewer-caption" dir="auto">
            {withoutMarkup(caption.text)}
          </p>
        )}
        <DownloadStatus files={props.isAlbum ? files : [shown]} poolId={pool.id} />
        {props.isAlbum && files.length > 1 && files.every(isComplete) && (
          <Button onClick={() => setSaved({ files })}>{ofFiles('action.saveAll')}</Button>
        )}
      </footer>
      {saved && <SaveFiles {...saved} poolId={pool.id} onClose={() => setSaved(undefined)} />}
    </dialog>,
    document.body,
  );
}

function Arrows(props: {
  readonly at: number;
  readonly count: number;
  readonly onStep: (by: -1 | 1) => void;
}) {
  return (
    <div className="full-viewer-arrows" dir="ltr">
      <IconButton
        label={t('previous')}
        icon={<ChevronLeft />}
        aria-disabled={props.at === 0}
        onClick={() => props.onStep(-1)}
      />
      <IconButton
        label={t('next')}
        icon={<ChevronRight />}
        aria-disabled={props.at === props.count - 1}
        onClick={() => props.onStep(1)}
      />
    </div>
  );
}

function slideData(file: FileEntry | undefined, measured: Size | undefined): SlideData {
  const { width, height } = { ...SIZE_UNKNOWN, ...file?.preview, ...measured };
  const isVideo = file !== undefined && previewKind(file) === 'video';
  const scale = isVideo ? VIDEO_SIDE_PIXELS / Math.max(width, height) : 1;
  return { width: width * scale, height: height * scale, isZoomable: !isVideo };
}

/** `stage` is the element that holds the slides. It is null until the dialog is open, as PhotoSwipe must measure it. */
function useFullScreenDialog() {
  const dialog = useRef<HTMLDialogElement>(null);
  const [element, setStage] = useState<HTMLElement | null>(null);
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    if (!dialog.current?.open) dialog.current?.showModal();
    setOpen(true);
  }, []);
  // The browser restores the focus only if a dialog is closed before it is removed. So the dialog is also closed when
  // it unmounts, as it does after the Back button.
  useLayoutEffect(() => {
    const opened = dialog.current;
    return () => opened?.close();
  }, []);
  return { dialog, stage: isOpen ? element : null, setStage };
}
