// Lets the person attach files by dragging them into the window.

import type { Id, PoolView } from '@rockpool/client-core';
import { useEffect, useRef, useState } from 'react';
import { shownName } from '../../ui/distinct-name.ts';
import { poolName } from '../../ui/pool-name.ts';
import { t } from './texts.ts';
import { type Transferred, transferredFiles } from './transferred-files.ts';
import './drop-target.css';

/**
 * Accepts files dropped anywhere in the window, and shows who will get them. The browser handles other
 * drops, such as text that is dragged into a field.
 */
export function DropTarget(props: {
  readonly pool: PoolView;
  readonly whisperTo: Id | undefined;
  readonly onDrop: (transferred: Transferred) => void;
}) {
  const [over, setOver] = useState(false);
  const onDrop = useRef(props.onDrop);
  onDrop.current = props.onDrop;
  useEffect(() => {
    // Every element that the drag crosses fires `dragenter` and `dragleave`, so the drag has left the window only when
    // the depth is 0.
    let depth = 0;
    const move = (step: number) => (event: DragEvent) => {
      if (!holdsFiles(event)) return;
      event.preventDefault();
      depth = Math.max(0, depth + step);
      setOver(depth > 0);
    };
    const drop = (event: DragEvent) => {
      if (!holdsFiles(event)) return;
      // Otherwise the browser would leave the page and open the file.
      event.preventDefault();
      depth = 0;
      setOver(false);
      onDrop.current(transferredFiles(event.dataTransfer));
    };
    const listeners = { dragenter: move(1), dragover: move(0), dragleave: move(-1), drop };
    for (const [type, listener] of Object.entries(listeners)) {
      window.addEventListener(type as 'drop', listener);
    }
    return () => {
      for (const [type, listener] of Object.entries(listeners)) {
        window.removeEventListener(type as 'drop', listener);
      }
    };
  }, []);
  if (!over) return null;
  return (
    <p className="drop-target" data-whisper={props.whisperTo !== undefined}>
      {audienceInWords(props.pool, props.whisperTo)}
    </p>
  );
}

function audienceInWords(pool: PoolView, whisperTo: Id | undefined): string {
  if (whisperTo === undefined) return t('drop', { pool: poolName(pool) });
  const member = pool.members.find(({ userId }) => userId === whisperTo);
  return member ? t('dropWhisper', { name: shownName(member) }) : t('dropWhisperGone');
}

function holdsFiles(
  event: DragEvent,
): event is DragEvent & { readonly dataTransfer: DataTransfer } {
  return event.dataTransfer?.types.includes('Files') === true;
}
