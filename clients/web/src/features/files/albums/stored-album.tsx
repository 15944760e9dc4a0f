// Draws photos and videos in the snapshot of the screen that is shown until the engine runs. The layout matches that of
// `Album`, which replaces them.

import { fromBase64url } from '@rockpool/protocol';
import { type CSSProperties, useMemo } from 'react';
import './albums.css';

export interface AlbumData {
  /** The preview of each picture in base64url, or an empty string if none is stored. */
  readonly tiles: readonly string[];
  readonly ratio: number;
  readonly columns: number;
}

export function StoredAlbum({ album: { tiles, ratio, columns } }: { readonly album: AlbumData }) {
  return (
    <div className="album">
      <div
        className={tiles.length === 1 ? 'album-single' : 'album-grid'}
        style={{ '--ratio': ratio, '--columns': columns } as CSSProperties}
      >
        {[...tiles.entries()].map(([key, preview]) => (
          <span key={key} className="tile">
            {preview && <Preview {...{ preview }} />}
          </span>
        ))}
      </div>
    </div>
  );
}

function Preview({ preview }: { readonly preview: string }) {
  const url = useMemo(() => {
    const image = fromBase64url(preview) as Uint8Array<ArrayBuffer>;
    return URL.createObjectURL(new Blob([image], { type: 'image/webp' }));
  }, [preview]);
  const release = () => URL.revokeObjectURL(url);
  return <img src={url} alt="" draggable={false} onLoad={release} onError={release} />;
}
