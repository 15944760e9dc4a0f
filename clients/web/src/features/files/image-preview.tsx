import type { FileEntry, Id } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { useServices } from '../../services.ts';
import { readWhole } from './file-source.ts';
import { isShownImage, useShownImage } from './shown-images.ts';
import { t } from './texts.ts';

/** Previews a small image, or says why it cannot. */
export function ImagePreview(props: { readonly entry: FileEntry; readonly poolId: Id }) {
  const { rockpool } = useServices();
  const { id, mediaType, size, name } = props.entry;
  const [blob, setBlob] = useState<Blob>();
  const { url, fault } = useShownImage(blob);
  useEffect(() => {
    if (!isShownImage(mediaType, size)) return;
    // An unreadable file gets no preview. The person sees the error when they try to save it.
    readWhole(rockpool, props.poolId, { id, mediaType, size }).then(setBlob, () => {});
  }, [rockpool, props.poolId, id, mediaType, size]);
  if (fault !== undefined) return <p className="soft small">{t(`noPreview.${fault}`)}</p>;
  if (url === undefined) return null;
  return <img className="image-preview" src={url} alt={name} onError={() => setBlob(undefined)} />;
}
