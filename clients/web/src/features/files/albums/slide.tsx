// One photo or video in the full-screen viewer.

import type { FileEntry, Id } from '@rockpool/client-core';
import { useEffect, useEffectEvent, useState } from 'react';
import { readWhole } from '../../../platform/adapters/file-source.ts';
import { logged } from '../../../platform/log.ts';
import { useServices } from '../../../platform/services.ts';
import { displayable } from '../../../shell/pictures/heic.ts';
import { previewKind, shownType } from '../../../shell/pictures/preview-kind.ts';
import { type ImageFault, imageSize } from '../../../ui/shown-images.ts';
import { canStream } from '../preview/media-url.ts';
import { OpenedFile } from '../preview/viewer-dialog.tsx';
import { t } from './texts.ts';
import { useThumbnail } from './thumbnails.ts';

export type Size = { readonly width: number; readonly height: number };

/** The preview is shown until the file has arrived. */
export function Slide(props: {
  readonly entry: FileEntry;
  readonly poolId: Id;
  readonly isShown: boolean;
  /** Called with the picture's real size, which the preview may have lacked or misstated. */
  readonly onSize: (size: Size) => void;
}) {
  const { entry, poolId, isShown } = props;
  const isVideo = previewKind(entry) === 'video';
  const { url, width, height } = useThumbnail(poolId, entry);
  const isHere = entry.transfer.state === 'complete';
  const photo = usePhoto(poolId, entry, !isVideo && isHere);
  const size = typeof photo === 'object' ? photo : { width, height };
  const report = useEffectEvent(props.onSize);
  useEffect(() => {
    if (size.width && size.height) report({ width: size.width, height: size.height });
  }, [size.width, size.height]);
  return (
    <>
      {url !== undefined && <img src={url} alt="" draggable={false} />}
      {typeof photo === 'object' && <img src={photo.url} alt={entry.name} draggable={false} />}
      {typeof photo === 'string' && <p role="status">{t(`fault.${photo}`)}</p>}
      {isVideo && isShown && (isHere || canStream()) && (
        <OpenedFile entry={entry} poolId={poolId} />
      )}
    </>
  );
}

function usePhoto(poolId: Id, entry: FileEntry, isHere: boolean) {
  const { rockpool } = useServices();
  const { id, size } = entry;
  const mediaType = shownType(entry) ?? '';
  const [photo, setPhoto] = useState<(Size & { readonly url: string }) | ImageFault>();
  useEffect(() => {
    if (!isHere) return;
    let url: string | undefined;
    let isWanted = true;
    const load = async () => {
      const image = await displayable(await readWhole(rockpool, poolId, { id, size, mediaType }));
      if (typeof image === 'string') return image;
      const measured = await imageSize(image);
      if (measured === undefined || !isWanted) return 'unreadable';
      url = URL.createObjectURL(image);
      return { ...measured, url };
    };
    void load()
      .catch(logged('A photo was not read.'))
      .then((loaded) => isWanted && setPhoto(loaded ?? 'unreadable'));
    return () => {
      isWanted = false;
      URL.revokeObjectURL(url ?? '');
    };
  }, [rockpool, poolId, id, size, mediaType, isHere]);
  return photo;
}
