// The buttons that continue a pool's search in its imported chats. The pool's search does not read imported chats,
// because they may be large.

import type { PoolView } from '@rockpool/client-core';
import english from '../../../messages/en/moving-in.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { isHistory, titleOf } from './history-entry.ts';

const t = texts('moving-in', english);

/** Passes the search words to the imported chat's dialog. The words are not put into the URL, which browsers store. */
export const handedOver = { words: '' };

export function ImportSearchLinks(props: { readonly pool: PoolView; readonly words: string }) {
  const open = (entryId: string) => {
    handedOver.words = props.words;
    openDialog(`imported-chat/${entryId}`);
  };
  return props.pool.files.filter(isHistory).map((entry) => (
    <Button key={entry.id} onClick={() => open(entry.id)}>
      {t('searchIn', { title: titleOf(entry) })}
    </Button>
  ));
}
