import type { FileEntry, Id } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { readWhole } from '../../../platform/adapters/file-source.ts';
import { useServices } from '../../../platform/services.ts';
import { type ImageFault, useShownImage } from '../../../ui/shown-images.ts';
import { displayableHeic } from './heic.ts';
import { shownType } from './preview-kind.ts';
import { t } from './texts.ts';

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
