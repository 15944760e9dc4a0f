// Writes reactions, and aggregates them for each message.

import { succeeded } from '../../base/result.ts';
import type { AsyncActionResult, DevicePluginOf } from '../../engine/feature.ts';
import type { PoolWithMessages } from '../../pool/open-pool.ts';
import type { MessageWithRelations } from '../../pool/relations/aggregate-entry.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import { withMessage } from '../../pool/write-message.ts';
import type { Aggregations, Id } from '../../view/entries.ts';
import type { Reaction, reactions } from './api.ts';
import { failed } from './api.ts';
import { asEmoji } from './emoji.ts';
import { REACTIONS_PER_PERSON_MAX, REACTIONS_SHOWN_MAX } from './limits.ts';

const REACTION = relationKind('reaction', {
  read: (body) => {
    const emoji = asEmoji(body.emoji);
    return emoji === undefined ? undefined : { emoji, isOn: body.on === 1 };
  },
  subjectOf: ({ emoji }) => emoji,
  // The limit leaves room for removed reactions. If a removal were forgotten, reading the older record that added the
  // reaction would bring it back.
  kept: 4 * REACTIONS_PER_PERSON_MAX,
});

export function start(): DevicePluginOf<typeof reactions, PoolWithMessages> {
  return {
    pool: (openPool) => ({
      aggregator: {
        relations: [REACTION],
        fields: ['reactions', 'moreReactions'],
        aggregate: (message) => aggregate(openPool, message),
      },
      actions: { react: (entryId, emoji, isOn) => react(openPool, entryId, emoji, isOn) },
    }),
  };
}

function react(
  openPool: PoolWithMessages,
  entryId: Id,
  typed: string,
  isOn: boolean,
): AsyncActionResult {
  return withMessage(openPool, entryId, async ({ reactions = [] }, of) => {
    const emoji = asEmoji(typed);
    if (emoji === undefined) return failed('REACTION_NO_EMOJI');
    const isSilenced =
      !openPool.isOwner && openPool.rules.current.silenced?.includes(openPool.userId);
    if (isOn && isSilenced) return failed('POOL_SILENCED');
    const own = reactions.filter(({ userIds }) => userIds.includes(openPool.userId));
    if (isOn && own.some((reaction) => reaction.emoji === emoji)) return succeeded();
    if (isOn && own.length >= REACTIONS_PER_PERSON_MAX) return failed('REACTION_TOO_MANY');
    await openPool.writeSecond('reaction', { v: 1, of, emoji, on: isOn ? 1 : 0 });
    return succeeded();
  });
}

function aggregate(
  { rules, authors }: PoolWithMessages,
  { relations }: MessageWithRelations,
): Aggregations {
  if (relations.length === 0) return {};
  const byEmoji = new Map<string, Set<string>>();
  for (const { value, user, key } of relations.filter(REACTION.has)) {
    const { emoji, isOn } = value;
    // [CON-13] A silenced member's reactions do not count. Other members may react even where only owners may write.
    if (rules.at(key).silenced?.includes(user) && !authors.isOrWasOwner(user, key.ms)) continue;
    if (isOn) byEmoji.set(emoji, (byEmoji.get(emoji) ?? new Set<string>()).add(user));
    else byEmoji.get(emoji)?.delete(user);
  }
  const all: readonly Reaction[] = [...byEmoji]
    .filter(([, users]) => users.size > 0)
    .map(([emoji, users]) => ({ emoji, userIds: [...users] }));
  if (all.length === 0) return {};
  const byFrequency = all.toSorted((a, b) => b.userIds.length - a.userIds.length);
  const rare = new Set(byFrequency.slice(REACTIONS_SHOWN_MAX));
  const moreReactions = [...rare].reduce((sum, { userIds }) => sum + userIds.length, 0);
  return { reactions: all.filter((it) => !rare.has(it)), ...(rare.size > 0 && { moreReactions }) };
}
