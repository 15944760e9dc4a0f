import type { ActionResult, Id, PoolView } from '@rockpool/client-core';
import type { Audience } from '../../shell/composer/audience.ts';
import { withAudience } from '../../shell/composer/choose-audience.ts';
import type { Outbox } from '../../shell/composer/outbox.ts';
import type { TextContent } from '../../shell/composer/unsent-texts.ts';
import type { Sender } from '../../shell/composer/use-outbox.ts';

/** All questions come before anything is sent. Undefined if the person has not agreed to one. */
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

/** Resolves with the first failure. The dialog shows that, so the outbox does not list it. */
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
