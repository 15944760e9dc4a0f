// The thumbnail in the quote of a reply to a photo.

import type { FileEntry, Id } from '@rockpool/client-core';
import { useSyncExternalStore } from 'react';
import { useServices } from '../../../platform/services.ts';
import { useMessageContext } from '../../../shell/message/message-context.ts';
import { isPicture } from '../../../shell/pictures/preview-kind.ts';
import { useThumbnail } from './thumbnails.ts';
import './albums.css';

/** Shows which photo a reply refers to, because the file name alone does not tell. */
export function QuotedPicture({ entryId }: { readonly entryId: Id }) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const entry = useSyncExternalStore(rockpool.subscribe, () => {
    const { ownPool, pools } = rockpool.view();
    const pool = [ownPool, ...pools].find((it) => it?.id === poolId);
    return pool?.files.findLast(({ id }) => id === entryId);
  });
  return entry && isPicture(entry) && <Picture entry={entry} poolId={poolId} />;
}

function Picture({ entry, poolId }: { readonly entry: FileEntry; readonly poolId: Id }) {
  const { url } = useThumbnail(poolId, entry);
  return <span className="tile quoted-picture">{url && <img src={url} alt="" />}</span>;
}
