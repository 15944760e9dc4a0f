import { loadOnce } from '../../base/load-once.ts';
import type { EngineContext } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import { noteKind } from '../../pool/notes/notes.ts';
import type { forwarding } from './api.ts';

const FORWARDED = noteKind('forwarded', { read: () => true, countsUnconfirmed: true });

/** Showing a pool needs only the marker. */
const loadActions = loadOnce(() => import('./forward.ts'));

export function start(engine: EngineContext): PartOf<typeof forwarding> {
  return {
    pool: (room) => ({
      marker: {
        notes: [FORWARDED],
        fields: ['isForwarded'],
        mark: ({ entry, notes }) =>
          notes.some((note) => FORWARDED.has(note) && note.user === entry.author.userId)
            ? { isForwarded: true }
            : {},
      },
      actions: {
        forward: async (...args) => (await loadActions()).forward(engine, room.id, ...args),
        saveEntry: async (entryId) => (await loadActions()).saveEntry(engine, room.id, entryId),
      },
    }),
  };
}
