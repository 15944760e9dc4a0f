import type { FileEntry, Id } from '@rockpool/client-core';
import { Eye, Play } from 'lucide-react';
import { openDialog } from '../../../platform/place/use-place.ts';
import { Button } from '../../../ui/button.tsx';
import { AudioPlayer } from '../voice/audio-player.tsx';
import { isPlayable } from '../voice/track.ts';
import { ImagePreview } from './image-preview.tsx';
import { canStream } from './media-url.ts';
import { previewKind } from './preview-kind.ts';
import { t } from './texts.ts';
import './preview.css';

type Props = { readonly entry: FileEntry; readonly poolId: Id };

/** A larger image is decoded only when somebody wants to see it. */
const CARD_IMAGE_BYTES_MAX = 10 * 1024 * 1024;

const openViewer = ({ id }: FileEntry) => openDialog(`view/${id}`);

function shownInCard(entry: FileEntry): 'image' | 'audio' | undefined {
  if (entry.transfer.state !== 'complete') return undefined;
  if (isPlayable(entry)) return 'audio';
  return previewKind(entry) === 'image' && entry.size <= CARD_IMAGE_BYTES_MAX ? 'image' : undefined;
}

/** What a card shows of its file by itself. */
export function CardPreview({ entry, poolId }: Props) {
  const shown = shownInCard(entry);
  if (shown === 'audio') return <AudioPlayer entry={entry} poolId={poolId} />;
  return shown && <ImagePreview entry={entry} poolId={poolId} onOpen={() => openViewer(entry)} />;
}

/** Opens what the card does not show by itself. Audio and video need not be here yet. */
export function ViewButton({ entry }: Pick<Props, 'entry'>) {
  const { name, transfer } = entry;
  const kind = previewKind(entry);
  const isMedia = kind === 'video' || kind === 'audio';
  const plays = isMedia && transfer.peopleOnline !== undefined && canStream();
  if (!kind || shownInCard(entry) || !(transfer.state === 'complete' || plays)) return null;
  return (
    <Button
      look="quiet"
      icon={isMedia ? <Play aria-hidden="true" /> : <Eye aria-hidden="true" />}
      aria-label={t(isMedia ? 'playNamed' : 'viewNamed', { name })}
      onClick={() => openViewer(entry)}
    >
      {t(isMedia ? 'play' : 'view')}
    </Button>
  );
}
