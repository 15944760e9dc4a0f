// The coming events of a pool. They are searched for, because the view has only the newest messages.

import type { ActionResult, Id, Rockpool, SearchResult } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { openDialog, openEntry } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { hasAllFeatures, maySend, mayWrite } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { ErrorBoundary } from '../../ui/error-boundary.tsx';
import { Failure } from '../../ui/failure.tsx';
import { failedUnexpectedly } from '../../ui/own-error.ts';
import { EventFacts } from './event-card.tsx';
import { EVENT_MARK } from './event-text.ts';
import { inMenu } from './menu-texts.ts';
import { comingEvents } from './plan.ts';
import { t } from './texts.ts';

/** This many of the newest events are looked at. */
const EVENTS_MAX = 500;

export function ComingDialog({ pool, onClose }: PoolProps & { readonly onClose: () => void }) {
  const found = useFound(useServices().rockpool, pool.id);
  const { hits = [], progress = 0 } = found?.ok ? found.value : {};
  // What the view has is newer than what was found.
  const shown = pool.entries.filter((it) => it.kind === 'text');
  const older = hits.filter(({ entry }) => !pool.entries.some(({ id }) => id === entry.id));
  const messages = [...older.map(({ entry }) => entry), ...shown];
  const coming = comingEvents(
    messages.filter(({ author }) => pool.ignored[author.userId]?.how !== 'blocked'),
    Date.now(),
  );
  return (
    <Dialog title={inMenu('coming')} onClose={onClose}>
      {coming.length > 0 && (
        <ul className="coming-events">
          {coming.map((event) => (
            <li key={event.entryId}>
              <button type="button" onClick={() => openEntry(pool.id, event.entryId)}>
                <strong dir="auto">{event.title}</strong>
                <ErrorBoundary fallback={`${event.start.replace('T', ' ')} (${event.zone})`}>
                  <EventFacts event={event} />
                </ErrorBoundary>
              </button>
            </li>
          ))}
        </ul>
      )}
      {found?.ok === false ? (
        <Failure error={found.error} />
      ) : (
        (progress < 1 || coming.length === 0) && (
          <p className="soft" role="status">
            {t(progress < 1 ? 'searching' : 'none')}
          </p>
        )
      )}
      {mayWrite(pool) && maySend(pool) && hasAllFeatures(pool) && (
        <Button onClick={() => openDialog('event')}>{inMenu('plan')}</Button>
      )}
    </Dialog>
  );
}

/** Each search reads a further part of the history. */
function useFound(rockpool: Rockpool, poolId: Id) {
  const [found, setFound] = useState<ActionResult<SearchResult>>();
  useEffect(() => {
    if (found !== undefined && (!found.ok || found.value.progress >= 1)) return;
    let isWanted = true;
    void rockpool
      .search({ poolId, words: EVENT_MARK, kind: 'text', limit: EVENTS_MAX })
      .catch(failedUnexpectedly)
      .then((next) => isWanted && setFound(next));
    return () => {
      isWanted = false;
    };
  }, [rockpool, poolId, found]);
  return found;
}
