import type { Id } from '@rockpool/client-core';
import { useEffect } from 'react';
import type { Draft } from './draft.ts';
import type { Outgoing } from './outbox.ts';

/**
 * Texts that are not stored when the page closes become drafts again. A text may then be both a message and a
 * draft, but none is lost.
 */
export function useKeepUnsent(items: readonly Outgoing[], draftOf: (poolId: Id) => Draft): void {
  useEffect(() => {
    const keep = () => keepUnsent(items, draftOf);
    window.addEventListener('pagehide', keep);
    return () => window.removeEventListener('pagehide', keep);
  });
}

export function keepUnsent(items: readonly Outgoing[], draftOf: (poolId: Id) => Draft): void {
  for (const item of items.toReversed()) {
    if (item.kind !== 'text') continue;
    const draft = draftOf(item.poolId).to(item.options?.whisperTo);
    if (item.options?.replyTo !== undefined) draft.reply(item.options.replyTo);
    draft.write(draft.text === '' ? item.text : `${item.text}\n${draft.text}`);
  }
}
