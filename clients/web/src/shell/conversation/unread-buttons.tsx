import type { PoolView } from '@rockpool/client-core';
import { ArrowDown, ArrowUp, CheckCheck } from 'lucide-react';
import { useServices } from '../../platform/services.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { t } from './texts.ts';
import type { EntryScroll } from './use-entry-scroll.ts';
import type { Reading } from './use-reading.ts';

/** The buttons over the list that lead to unread messages above the screen, and to those below it or the end. */
export function UnreadButtons(props: {
  readonly pool: PoolView;
  readonly scroll: EntryScroll;
  readonly reading: Reading;
}) {
  const { pool, scroll } = props;
  const { line, above, below, next } = props.reading;
  const { rockpool } = useServices();
  const pressing = (act: () => void) => () => {
    scroll.stopSeeking();
    act();
    // The button disappears.
    scroll.scroller.current?.focus({ preventScroll: true });
  };
  const goDown = () => {
    const lineAt = pool.entries.findLastIndex(({ id }) => id === line);
    const isLineBelow = below > 0 && lineAt > (scroll.virtualizer.range?.endIndex ?? 0);
    if (isLineBelow) scroll.seekUnread(line);
    else if (next !== undefined) scroll.seekUnread(next);
    else scroll.virtualizer.scrollToEnd();
  };
  return (
    <>
      <span className="entry-list-earlier" aria-live="polite">
        {above > 0 && (
          <>
            <Button
              look="primary"
              icon={<ArrowUp aria-hidden="true" />}
              onClick={pressing(() => scroll.seekUnread())}
            >
              {t('earlierUnread', { count: above })}
            </Button>
            <IconButton
              label={t('markAllRead')}
              icon={<CheckCheck />}
              onClick={pressing(() => rockpool.markShown(pool.id, 'all'))}
            />
          </>
        )}
      </span>
      {!scroll.atEnd && (
        <span className="entry-list-new">
          <Button
            look={below > 0 ? 'primary' : 'plain'}
            icon={<ArrowDown aria-hidden="true" />}
            onClick={pressing(goDown)}
          >
            {below > 0 ? t('newMessages', { count: below }) : t('toEnd')}
          </Button>
        </span>
      )}
    </>
  );
}
