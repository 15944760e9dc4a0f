// Computes how a press changes the selection, and which text is copied from the selection.

import type { Id } from '@rockpool/client-core';
import type { Selection } from './selection.ts';

/**
 * Selects or deselects a message. For a Shift-click, `listed` has the ids of all messages in order, and every message
 * between the last toggled one and this one gets the same state.
 */
export function toggled({ ids, lastId }: Selection, id: Id, listed: readonly Id[] = []): Selection {
  const ends = [listed.indexOf(lastId), listed.indexOf(id)];
  const range = ends.includes(-1) ? [id] : listed.slice(Math.min(...ends), Math.max(...ends) + 1);
  const after = new Set(ids);
  for (const it of range) {
    if (ids.has(id)) after.delete(it);
    else after.add(it);
  }
  return { ids: after, lastId: id };
}

export interface CopiedLine {
  readonly time: string;
  readonly name: string;
  readonly text: string;
}

/** A single message is copied as its bare text. With several messages, each line also has its time and author. */
export function copiedText(lines: readonly CopiedLine[]): string {
  const shown = ({ time, name, text }: CopiedLine) =>
    lines.length === 1 ? text : `[${time}] ${name}: ${text}`;
  return lines.map(shown).join('\n');
}
