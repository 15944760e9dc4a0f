// Shows photos and videos in the conversation, either singly or as the grid of an album.

import type { FileEntry, Id } from '@rockpool/client-core';
import { toBase64url } from '@rockpool/protocol';
import { type CSSProperties, type ReactNode, useEffect, useRef, useState } from 'react';
import { openDialog } from '../../../platform/place/use-place.ts';
import { openMenu } from '../../../shell/message/action-menu.tsx';
import { useMessageContext } from '../../../shell/message/message-context.ts';
import { picturesInWords } from '../../../shell/message/quote.tsx';
import { previewKind } from '../../../shell/pictures/preview-kind.ts';
import { useObservable } from '../../../ui/observable.ts';
import { t as ofFiles } from '../texts.ts';
import { hintWords } from '../transfer-words.ts';
import { DownloadStatus } from './arrival.tsx';
import type { AlbumData } from './stored-album.tsx';
import { t } from './texts.ts';
import { shownPreview, useThumbnail } from './thumbnails.ts';
import { Tile, TileWith } from './tile.tsx';
import { requestedMenu } from './wanted-menu.ts';
import './albums.css';

/**
 * An album shows placeholders for the files that its sender has announced but not sent yet. They are removed if no file
 * is added for this long, because the sender may have cancelled the rest.
 */
const PLACEHOLDER_TIMEOUT_MS = 30_000;
/** Panoramas and screenshots of long pages are cropped to these aspect ratios. */
const RATIO_MIN = 0.66;
const RATIO_MAX = 2.2;
const RATIO_UNKNOWN = 4 / 3;
const EMOJI_ON_TILE_MAX = 3;

const view = ({ id }: FileEntry) => openDialog(`view/${id}`);

const columnsFor = (count: number) => (count <= 4 ? 2 : count <= 9 ? 3 : 4);

/** The aspect ratio depends only on the entry's preview, so that the layout does not change when the file arrives. */
function ratioOf({ preview }: FileEntry): number {
  const { width = RATIO_UNKNOWN, height = 1 } = preview ?? {};
  return Math.min(RATIO_MAX, Math.max(RATIO_MIN, width / height));
}

/**
 * Describes an album for the snapshot of the screen that is shown at the next start, until the engine runs. Returns
 * undefined if the album may still grow, or has a status line or card below it. `mayStore` decides from a preview's
 * size whether it is included.
 */
export function describeAlbum(
  files: readonly FileEntry[],
  mayStore: (bytes: number) => boolean,
): AlbumData | undefined {
  const [first] = files;
  const { lacking, untilMs } = missingFilesOf(files);
  if (first === undefined || (lacking > 0 && Date.now() < untilMs)) return undefined;
  const hasLine = (file: FileEntry) => {
    const { state, isOriginalLost, lacksSpace } = file.transfer;
    return state === 'complete'
      ? hintWords(file)
      : state === 'failed' || isOriginalLost || lacksSpace;
  };
  if (files.some(hasLine)) return undefined;
  return {
    tiles: files.map(shownPreview).map((it) => (it && mayStore(it.length) ? toBase64url(it) : '')),
    ratio: ratioOf(first),
    columns: columnsFor(files.length),
  };
}

export function Album(props: {
  readonly files: readonly FileEntry[];
  /** The entry whose reactions are shown below the album. The reactions to other files are shown on their tiles. */
  readonly leadId: Id;
  readonly tabIndex: number;
}) {
  const { files, leadId, tabIndex } = props;
  const { poolId } = useMessageContext();
  const frame = useRequestedMenu(files);
  const coming = usePlaceholderCount(files);
  const count = files.length + coming;
  const columns = columnsFor(count);
  const [first] = files;
  if (first === undefined) return null;
  const reactionsAt = ({ id, reactions = [] }: FileEntry) =>
    id !== leadId &&
    reactions.length > 0 && (
      <span className="tile-reactions">
        {reactions.slice(0, EMOJI_ON_TILE_MAX).map(({ emoji }) => emoji)}
      </span>
    );
  return (
    <article
      ref={frame}
      className="album"
      aria-label={count === 1 ? ofFiles('file', { name: first.name }) : picturesInWords(files)}
    >
      {count === 1 ? (
        <Single entry={first} poolId={poolId} tabIndex={tabIndex}>
          {reactionsAt(first)}
        </Single>
      ) : (
        <div className="album-grid" style={{ '--columns': columns } as CSSProperties}>
          {files.map((entry) => (
            <Tile
              key={entry.id}
              {...{ entry, poolId }}
              isLarge={columns === 2}
              // Only the first tile is a tab stop, because the viewer's arrow keys lead to the other files.
              tabIndex={entry === first ? tabIndex : -1}
              onOpen={view}
            >
              {reactionsAt(entry)}
            </Tile>
          ))}
          {Array.from({ length: coming }, (_, at) => files.length + at).map((index) => (
            <span key={index} className="tile" />
          ))}
        </div>
      )}
      <DownloadStatus files={files} poolId={poolId} tabIndex={tabIndex} />
    </article>
  );
}

function Single(props: {
  readonly entry: FileEntry;
  readonly poolId: Id;
  readonly tabIndex: number;
  readonly children: ReactNode;
}) {
  const { entry } = props;
  const thumbnail = useThumbnail(props.poolId, entry, true);
  const fault = previewKind(entry) === 'image' && thumbnail.fault;
  return (
    <>
      <div className="album-single" style={{ '--ratio': ratioOf(entry) } as CSSProperties}>
        <TileWith {...props} thumbnail={thumbnail} onOpen={view} />
      </div>
      {fault && <p className="soft small">{t(`fault.${fault}`)}</p>}
    </>
  );
}

/** Returns how many of the album's announced files have not been sent yet, and until when they get placeholders. */
function missingFilesOf(files: readonly FileEntry[]) {
  // The newest file may still lack its `album` field, so the count starts from the last file that has one.
  const placed = files.findLastIndex((file) => file.album !== undefined);
  const { album, timeMs = 0 } = files[placed] ?? {};
  const lacking = album ? Math.max(0, album.count - album.index - (files.length - placed)) : 0;
  return { lacking, untilMs: timeMs + PLACEHOLDER_TIMEOUT_MS };
}

/** Returns the number of files that the sender is still preparing. */
function usePlaceholderCount(files: readonly FileEntry[]): number {
  const { lacking, untilMs } = missingFilesOf(files);
  const [nowMs, setNowMs] = useState(Date.now);
  const isGrowing = lacking > 0 && nowMs < untilMs;
  useEffect(() => {
    if (!isGrowing) return;
    const timer = setTimeout(() => setNowMs(untilMs), PLACEHOLDER_TIMEOUT_MS);
    return () => clearTimeout(timer);
  }, [isGrowing, untilMs]);
  return isGrowing ? lacking : 0;
}

/**
 * Opens the message menu for one of these files when the full-screen viewer requests it. Returns a ref for the element
 * beside which the menu opens.
 */
function useRequestedMenu(files: readonly FileEntry[]) {
  const { run } = useMessageContext();
  const frame = useRef<HTMLElement>(null);
  const wanted = useObservable(requestedMenu);
  const entry = files.find(({ id }) => id === wanted);
  useEffect(() => {
    if (entry === undefined) return;
    // The menu opens in a later task, after the viewer has closed and given the focus back.
    const timer = setTimeout(() => {
      requestedMenu.set(undefined);
      run(openMenu, entry, frame.current ?? undefined);
    });
    return () => clearTimeout(timer);
  }, [entry, run]);
  return frame;
}
