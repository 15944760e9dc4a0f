// The list of the web addresses that were shared in a pool.

import type { ActionError, Id, PoolView, Rockpool, TextEntry } from '@rockpool/client-core';
import { MessageSquareText } from 'lucide-react';
import { useEffect, useState } from 'react';
import { openEntry } from '../../../platform/place/use-place.ts';
import { useServices } from '../../../platform/services.ts';
import { withoutMarkup } from '../../../shell/message/markdown.ts';
import { splitAtLinks } from '../../../shell/message/text-links.ts';
import { Button, IconButton } from '../../../ui/button.tsx';
import { shownName } from '../../../ui/distinct-name.ts';
import { Failure } from '../../../ui/failure.tsx';
import { failedUnexpectedly } from '../../../ui/own-error.ts';
import { dateInWords } from '../../../ui/words.ts';
import { t } from '../albums/texts.ts';

const MESSAGES_PER_PAGE = 100;
/** Every web address contains one of these strings, so a search for them finds the messages with links. */
const LINK_MARKERS = ['://', 'www.'];

interface Found {
  readonly texts: readonly TextEntry[];
  readonly hasMore: boolean;
  readonly isDone: boolean;
  readonly error?: ActionError;
}

/** Lists the web addresses in all of a pool's texts that this device stores. */
export function LinkList({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const [limit, setLimit] = useState(MESSAGES_PER_PAGE);
  const [found, setFound] = useState<Found>({ texts: [], hasMore: false, isDone: false });
  useEffect(() => {
    let isWanted = true;
    const seek = async () => {
      while (isWanted) {
        const next = await findLinks(rockpool, pool.id, limit);
        if (isWanted) setFound(next);
        if (next.isDone) return;
      }
    };
    void seek();
    return () => {
      isWanted = false;
    };
  }, [rockpool, pool.id, limit]);
  const links = found.texts.flatMap((entry) =>
    splitAtLinks(withoutMarkup(entry.text))
      .filter(({ href }) => href?.startsWith('http'))
      .map((link) => ({ ...link, entry })),
  );
  return (
    <div className="shared-content">
      <ul className="shared-list">
        {links.map(({ entry, start, text, href }) => (
          <li key={`${entry.id}/${start}`}>
            <a className="shared-item" href={href} target="_blank" rel="noopener noreferrer">
              <span className="shared-link">{text}</span>
              <span className="soft small">
                <bdi>{shownName(entry.author)}</bdi> · {dateInWords(entry.timeMs, 'dayAndYear')}
              </span>
            </a>
            <IconButton
              label={t('showInConversation')}
              icon={<MessageSquareText />}
              onClick={() => openEntry(pool.id, entry.id)}
            />
          </li>
        ))}
      </ul>
      {found.error && <Failure error={found.error} />}
      <p className="soft small" role="status">
        {!found.isDone ? t('seekingLinks') : links.length === 0 && !found.error && t('noLinks')}
      </p>
      {found.hasMore && (
        <Button variant="quiet" onClick={() => setLimit(limit + MESSAGES_PER_PAGE)}>
          {t('olderLinks')}
        </Button>
      )}
    </div>
  );
}

/** Each call searches further back in the history, so the caller repeats the call until `isDone` is true. */
async function findLinks(rockpool: Rockpool, poolId: Id, limit: number): Promise<Found> {
  const texts = new Map<Id, TextEntry>();
  let [hasMore, isRead] = [false, true];
  for (const words of LINK_MARKERS) {
    const query = { poolId, words, limit, kind: 'text' } as const;
    const result = await rockpool.search(query).catch(failedUnexpectedly);
    if (!result.ok) return { texts: [], hasMore, isDone: true, error: result.error };
    for (const { entry } of result.value.hits)
      if (entry.kind === 'text') texts.set(entry.id, entry);
    hasMore ||= result.value.hasMore;
    isRead &&= result.value.progress === 1;
  }
  const newest = [...texts.values()].sort((a, b) => b.timeMs - a.timeMs).slice(0, limit);
  hasMore ||= texts.size > limit;
  return { texts: newest, hasMore, isDone: isRead || hasMore };
}
