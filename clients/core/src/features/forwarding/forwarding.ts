import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { noteKind } from '../../pool/notes/notes.ts';
import type { forwarding } from './api.ts';
import { forward, saveEntry } from './forward.ts';

const FORWARDED = noteKind('forwarded', { read: () => true, countsUnconfirmed: true });

export function start(engine: FeatureContext): DevicePluginOf<typeof forwarding> {
  return {
    pool: (openPool) => ({
      marker: {
        notes: [FORWARDED],
        fields: ['isForwarded'],
        mark: ({ entry, notes }) =>
          notes.some((note) => FORWARDED.has(note) && note.user === entry.author.userId)
            ? { isForwarded: true }
            : {},
      },
      actions: {
        forward: (...args) => forward(engine, openPool.id, ...args),
        saveEntry: (entryId) => saveEntry(engine, openPool.id, entryId),
      },
    }),
  };
}
