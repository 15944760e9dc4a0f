// Sends forwarded messages to several pools.

import type { ActionResult, Id, PoolView } from '@rockpool/client-core';
import type { Audience } from '../../shell/composer/audience.ts';
import { withAudience } from '../../shell/composer/choose-audience.ts';
import type { Outbox } from '../../shell/composer/outbox.ts';
import type { TextContent } from '../../shell/composer/unsent-texts.ts';
import type { Sender } from '../../shell/composer/use-outbox.ts';

/**
 * Decides who gets the messages in each pool. Where the person must confirm that, they are asked before anything is
 * sent. Returns undefined if they decline for any pool.
 */
export async function audiencesOf(pools: readonly PoolView[], { draftOf }: Sender) {
  const audiences: Audience[] = [];
  for (const pool of pools) {
    const to = await new Promise<Audience | undefined>((resolve) =>
      withAudience({ pool, draft: draftOf(pool.id), way: 'apart' }, resolve, () =>
        resolve(undefined),
      ),
    );
    if (to === undefined) return undefined;
    audiences.push(to);
  }
  return audiences;
}

/**
 * Resolves to the first failure, if there is one. Failed sends are dropped from the outbox, because the dialog shows
 * the failure.
 */
export async function forwardTo(
  audiences: readonly Audience[],
  content: TextContent,
  outbox: Outbox,
  onReached: (poolId: Id) => void,
): Promise<ActionResult<unknown>> {
  const results = await Promise.all(audiences.map((to) => outbox.sendText(to, content)));
  for (const { ok, item } of results) {
    if (ok) onReached(item.poolId);
    else outbox.drop(item);
  }
  return results.find(({ ok }) => !ok) ?? { ok: true, value: undefined };
}
