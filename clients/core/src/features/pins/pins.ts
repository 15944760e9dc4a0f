// Writes and aggregates the relations with which owners pin messages or mark them as important.

import { failed, succeeded } from '../../base/result.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { PoolWithMessages } from '../../pool/open-pool.ts';
import type { MessageWithRelations } from '../../pool/relations/aggregate-entry.ts';
import type { Relation } from '../../pool/relations/relations.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import { withMessage } from '../../pool/write-message.ts';
import { compareKeys } from '../../records/timeline.ts';
import type { Aggregations } from '../../view/entries.ts';
import type { Importance, pins } from './api.ts';

/** A message that an owner has pinned or marked as important is shown, however old it is. */
const fetchesMessage = ({ isByOwner, value }: Relation<boolean>) => isByOwner && value;
const read = ({ on }: { readonly on: 0 | 1 }) => on === 1;
const PIN = relationKind('pin', { read, fetchesMessage });
const IMPORTANT = relationKind('important', { read, fetchesMessage });
const CONFIRM = relationKind('confirm', { read });

const keeps = ({ isPinned, importance }: Aggregations) =>
  isPinned === true || importance !== undefined;

export function start(): DevicePluginOf<typeof pins, PoolWithMessages> {
  return {
    pool: (openPool) => ({
      aggregator: {
        relations: [PIN, IMPORTANT, CONFIRM],
        fields: ['isPinned', 'importance'],
        aggregate: (message) => aggregate(openPool, message),
        keeps,
      },
      view: () => {
        const marked = openPool.entries.aggregations.kept(keeps);
        return marked.length > 0 ? { marked } : {};
      },
      summary: () => ({ shorten: ({ marked: _, ...view }) => view }),
      actions: {
        markEntry: (entryId, kind, isOn) =>
          withMessage(openPool, entryId, async (_, of) => {
            if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
            await openPool.writeSecond(kind, { v: 1, of, on: isOn ? 1 : 0 });
            return succeeded();
          }),
      },
    }),
  };
}

function aggregate(openPool: PoolWithMessages, message: MessageWithRelations): Aggregations {
  const byOwners = message.relations.filter(({ isByOwner }) => isByOwner);
  if (byOwners.length === 0) return {};
  const importance = importanceOf(openPool, byOwners, message);
  return {
    ...(byOwners.findLast(PIN.has)?.value && { isPinned: true }),
    ...(importance && { importance }),
  };
}

/** [CON-2] Returns which owners support the message as important, and how many more must confirm it. */
function importanceOf(
  { rules, authors }: PoolWithMessages,
  byOwners: readonly Relation[],
  { entry, lastEdit }: MessageWithRelations,
): Importance | undefined {
  const unmarked = byOwners.findLastIndex((relation) => IMPORTANT.has(relation) && !relation.value);
  const since = byOwners.slice(unmarked + 1).filter((it) => IMPORTANT.has(it) || CONFIRM.has(it));
  const marking = since.find(IMPORTANT.has);
  if (marking === undefined) return undefined;
  const supporters = new Set<string>();
  for (const { user, key, value: isOn } of since) {
    // Support from before the last edit is dropped, so that an author cannot change a text that other owners have confirmed.
    const isOfThisText =
      user === entry.author.userId || !lastEdit || compareKeys(key, lastEdit.key) > 0;
    if (isOn && isOfThisText) supporters.add(user);
    else supporters.delete(user);
  }
  const needed = Math.max(1, Math.min(rules.at(marking.key).confirmations, authors.owners));
  return { userIds: [...supporters], missing: Math.max(0, needed - supporters.size) };
}
