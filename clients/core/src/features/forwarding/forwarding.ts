// Connects the forwarding actions to the engine, and flags the messages that their author has forwarded.

import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import type { forwarding } from './api.ts';
import { forward, saveEntry } from './forward.ts';

const FORWARDED = relationKind('forwarded', { read: () => true, countsUnconfirmed: true });

export function start(engine: FeatureContext): DevicePluginOf<typeof forwarding> {
  return {
    pool: (openPool) => ({
      aggregator: {
        relations: [FORWARDED],
        fields: ['isForwarded'],
        aggregate: ({ entry, relations }) =>
          relations.some(
            (relation) => FORWARDED.has(relation) && relation.user === entry.author.userId,
          )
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
