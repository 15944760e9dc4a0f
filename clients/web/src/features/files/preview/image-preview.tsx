import type { FileEntry, Id } from '@rockpool/client-core';
import { Eye, Play } from 'lucide-react';
import { useEffect, useState } from 'react';
import english from '../../../../messages/en/preview.json' with { type: 'json' };
import { readWhole } from '../../../platform/adapters/file-source.ts';
import { trustedWorkerUrl } from '../../../platform/adapters/trusted-types.ts';
import { texts } from '../../../platform/language/texts.ts';
import { openDialog } from '../../../platform/place/use-place.ts';
import { useServices } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import {
  IMAGE_PIXELS_MAX,
  type ImageFault,
  imageFault,
  useShownImage,
} from '../../../ui/shown-images.ts';
import { AudioPlayer } from '../voice/audio-player.tsx';
import { isPlayable } from '../voice/track.ts';
import workerUrl from './heic-worker.ts?worker&url';
import { canStream } from './media-url.ts';
import { previewKind, shownType } from './preview-kind.ts';
import './preview.css';

const t = texts('preview', english);

/** Shows a complete image, or says why it cannot. With `onOpen` it is a button. */
export function ImagePreview(props: {
  readonly entry: FileEntry;
  readonly poolId: Id;
  readonly onOpen?: () => void;
}) {
  const { rockpool } = useServices();
  const { entry, poolId, onOpen } = props;
  const { id, size, name } = entry;
  const mediaType = shownType(entry) ?? '';
  const [loaded, setLoaded] = useState<Blob | ImageFault>();
  const shown = useShownImage(loaded instanceof Blob ? loaded : undefined, Infinity);
  useEffect(() => {
    const read = () => readWhole(rockpool, poolId, { id, mediaType, size });
    // An unreadable file gets no preview. The person sees the error when they try to save it.
    (mediaType === 'image/heic' ? displayableHeic(id, read) : read()).then(setLoaded, () => {});
  }, [rockpool, poolId, id, mediaType, size]);
  const fault = typeof loaded === 'string' ? loaded : shown.fault;
  if (fault !== undefined) return <p className="soft small">{t(`noPreview.${fault}`)}</p>;
  if (shown.url === undefined) return onOpen ? null : <p role="status">{t('opening')}</p>;
  const image = (
    <img
      className="image-preview"
      src={shown.url}
      alt={name}
      onError={() => setLoaded('unreadable')}
    />
  );
  if (onOpen === undefined) return image;
  return (
    <button type="button" className="image-opener" title={t('enlarge')} onClick={onOpen}>
      {image}
    </button>
  );
}

// Makes HEIC images, the photos of iPhones, displayable. Only Safari shows them by itself.

/**
 * The number of converted images to cache. A conversion takes about a second, and a card renders whenever it scrolls into view.
 */
const CONVERTED_MAX = 24;
const CONVERSION_MS_MAX = 60_000;

const converted = new Map<Id, Blob | ImageFault>();
/** Images are converted one at a time, because each needs hundreds of megabytes. */
let last: Promise<unknown> = Promise.resolve();

function displayableHeic(entryId: Id, read: () => Promise<Blob>): Promise<Blob | ImageFault> {
  const result = last.then(async () => {
    const known = converted.get(entryId);
    if (known !== undefined) return known;
    const original = await read();
    const fault = await imageFault(original);
    if (fault !== 'unreadable') return fault ?? original;
    const image = await convert(original);
    if (image !== 'unreadable') converted.set(entryId, image);
    const [oldest = entryId] = converted.keys();
    if (converted.size > CONVERTED_MAX) converted.delete(oldest);
    return image;
  });
  // The caller gets the failure. The next image only waits for its turn.
  last = result.catch(() => {});
  return result;
}

/** Each image gets a new worker. Ending the worker frees its memory, and stops it if a damaged file makes it hang. */
async function convert(image: Blob): Promise<Blob | ImageFault> {
  const worker = new Worker(trustedWorkerUrl(workerUrl), { type: 'module' });
  const { promise, resolve } = Promise.withResolvers<Blob | ImageFault>();
  const timer = setTimeout(() => resolve('unreadable'), CONVERSION_MS_MAX);
  worker.onmessage = ({ data }) => resolve(data);
  worker.onerror = () => resolve('unreadable');
  worker.postMessage({ image, pixelsMax: IMAGE_PIXELS_MAX });
  const result = await promise;
  clearTimeout(timer);
  worker.terminate();
  return result;
}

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
