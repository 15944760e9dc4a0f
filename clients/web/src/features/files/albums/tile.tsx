// The thumbnail button of a photo or video.

import type { FileEntry, Id } from '@rockpool/client-core';
import { Image, ImageOff, Play } from 'lucide-react';
import type { ReactNode } from 'react';
import { previewKind } from '../../../shell/pictures/preview-kind.ts';
import { durationInWords } from '../voice/duration.ts';
import { t } from './texts.ts';
import { type Thumbnail, useThumbnail } from './thumbnails.ts';
import './albums.css';

interface TileProps {
  readonly entry: FileEntry;
  readonly tabIndex?: number;
  readonly onOpen: (entry: FileEntry) => void;
  /** The children are shown over a corner of the picture. */
  readonly children?: ReactNode;
}

/** The tile fills the box that it is given, and opens the viewer when pressed. */
export function Tile(props: TileProps & { readonly poolId: Id; readonly isLarge?: boolean }) {
  const thumbnail = useThumbnail(props.poolId, props.entry, props.isLarge);
  return <TileWith {...props} thumbnail={thumbnail} />;
}

export function TileWith(props: TileProps & { readonly thumbnail: Thumbnail }) {
  const { entry } = props;
  const { url, fault, durationMs } = props.thumbnail;
  const isVideo = previewKind(entry) === 'video';
  const duration = isVideo && durationMs !== undefined ? durationInWords(durationMs) : undefined;
  const Missing = fault === undefined ? Image : ImageOff;
  return (
    <button
      type="button"
      className="tile"
      tabIndex={props.tabIndex}
      aria-label={t(isVideo ? 'play' : 'view', { name: entry.name })}
      aria-description={duration}
      onClick={() => props.onOpen(entry)}
    >
      {url !== undefined ? (
        <img src={url} alt={entry.name} draggable={false} decoding="async" />
      ) : (
        !isVideo && <Missing aria-hidden="true" />
      )}
      {isVideo && (
        <span className="tile-video" data-duration={duration}>
          <Play aria-hidden="true" />
        </span>
      )}
      {props.children}
    </button>
  );
}
