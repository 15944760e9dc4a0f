// Which rows a person really has before them. The virtualizer's range also has rows of which only a margin shows, and those
// that the list passes on its way somewhere.

import type { Id } from '@rockpool/client-core';
import { useRef, useState } from 'react';

/** A row counts once this share of it is in the list's frame, or so many pixels of a tall one. */
const SHARE_SHOWN_MIN = 0.9;
const PIXELS_SHOWN_MIN = 160;
/** Nobody reads what is there for less. */
export const SHOWN_MS_MIN = 300;

/** Indexes of rows; `last` is below `first` if there is none. */
interface Rows {
  readonly first: number;
  readonly last: number;
}

export function useOnScreen() {
  const [rows, setRows] = useState<Rows>();
  const sinceMs = useRef(new Map<Id, number>());
  return {
    /** As last measured. */
    rows,
    measure(list: HTMLElement): Rows {
      const now = rowsIn(list);
      if (now.first !== rows?.first || now.last !== rows.last) setRows(now);
      return now;
    },
    forget(): void {
      setRows(undefined);
      sinceMs.current.clear();
    },
    /** Takes all messages that are on the screen now, and returns those that have been there long enough. */
    lasting(ids: readonly Id[]): readonly Id[] {
      const [nowMs, before] = [performance.now(), sinceMs.current];
      sinceMs.current = new Map(ids.map((id) => [id, before.get(id) ?? nowMs]));
      return ids.filter((id) => nowMs - (before.get(id) ?? nowMs) >= SHOWN_MS_MIN);
    },
  };
}

function rowsIn(list: HTMLElement): Rows {
  const frame = list.getBoundingClientRect();
  const indexes = [...list.querySelectorAll<HTMLElement>('[data-index]')].flatMap((row) => {
    const { top, bottom, height } = row.getBoundingClientRect();
    const shown = Math.min(bottom, frame.bottom) - Math.max(top, frame.top);
    const needed = Math.min(Math.min(height, frame.height) * SHARE_SHOWN_MIN, PIXELS_SHOWN_MIN);
    return shown >= needed ? Number(row.getAttribute('data-index')) : [];
  });
  if (indexes.length === 0) return { first: 0, last: -1 };
  return { first: Math.min(...indexes), last: Math.max(...indexes) };
}
