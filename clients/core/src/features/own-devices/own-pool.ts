// Saves an overwritten draft as a message in "My devices", so that it is not lost.

import type { FeatureContext } from '../../engine/context.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { withSource } from '../../pool/write-message.ts';
import { say } from './texts.ts';

/** Saves a draft that another device has replaced without having seen it. */
export async function saveDraft(
  engine: FeatureContext,
  openPool: OpenPool,
  draft: string,
): Promise<void> {
  const own = [...engine.openPools.values()].find(({ isOwn }) => isOwn);
  if (own === undefined) return;
  await own.write('text', { v: 1, text: withSource(`Not sent in ${openPool.view().name}`, draft) });
  engine.notify('info', say('newerDraft'));
}
