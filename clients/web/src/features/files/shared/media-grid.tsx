// The grid of the photos and videos that were shared in a pool.

import type { FileEntry, Id } from '@rockpool/client-core';
import { useVirtualizer } from '@tanstack/react-virtual';
import { useEffect, useRef, useState } from 'react';
import { dateInWords } from '../../../ui/words.ts';
import { t } from '../albums/texts.ts';
import { Tile } from '../albums/tile.tsx';

const TILE_PX_MAX = 132;
const OVERSCAN_ROWS = 3;

/** Only the rows near the visible ones are rendered, so that a pool can have any number of photos. */
export function MediaGrid(props: {
  readonly files: readonly FileEntry[];
  readonly poolId: Id;
  readonly onOpen: (file: FileEntry) => void;
}) {
  const { files, poolId, onOpen } = props;
  const scroller = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  const columns = Math.max(1, Math.ceil(width / TILE_PX_MAX));
  const virtualizer = useVirtualizer({
    count: width === 0 ? 0 : Math.ceil(files.length / columns),
    getScrollElement: () => scroller.current,
    estimateSize: () => width / columns,
    overscan: OVERSCAN_ROWS,
  });
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      setWidth(entry?.contentRect.width ?? 0);
      virtualizer.measure();
    });
    if (scroller.current !== null) observer.observe(scroller.current);
    return () => observer.disconnect();
  }, [virtualizer]);
  const top = files[(virtualizer.range?.startIndex ?? 0) * columns];
  return (
    <div className="shared-content shared-media">
      <p className="soft small">{top ? dateInWords(top.timeMs, 'dayAndYear') : t('noMedia')}</p>
      <div ref={scroller} className="media-grid">
        <div style={{ height: virtualizer.getTotalSize() }}>
          {virtualizer.getVirtualItems().map(({ index, start, size }) => (
            <div
              key={index}
              className="media-row"
              style={{
                height: size,
                transform: `translateY(${start}px)`,
                gridTemplateColumns: `repeat(${columns}, 1fr)`,
              }}
            >
              {files.slice(index * columns, (index + 1) * columns).map((entry) => (
                <Tile key={entry.id} {...{ entry, poolId, onOpen }} />
              ))}
            </div>
          ))}
        </div>
      </div>
    </div>
  );
}
