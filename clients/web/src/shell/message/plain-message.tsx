// Renders a minimal fallback for an entry whose normal rendering has failed.

import type { Entry } from '@rockpool/client-core';
import { t } from './texts.ts';

/** The fallback calls no feature and formats no time, because either may be the cause of the failure. */
export function PlainMessage({ entry }: { readonly entry: Entry }) {
  const isMessage = entry.kind === 'text' || entry.kind === 'file';
  const whisperTo = isMessage ? entry.whisperTo : undefined;
  return (
    <span className="entry-text">
      <bdi>{entry.author.name}</bdi>
      {whisperTo &&
        ` (${entry.mine ? t('whisperTo', { name: whisperTo.name }) : t('whisperToMe')})`}
      : <bdi>{entry.kind === 'text' ? entry.text : entry.kind === 'file' ? entry.name : '…'}</bdi>
    </span>
  );
}
