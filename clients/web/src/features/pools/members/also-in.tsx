// When an owner removes a member or changes their role, offers to do the same in the owner's other pools. Each pool
// needs a change of its own, because pools know nothing of each other.

import type { ActionResult, Id, MemberView, PoolView } from '@rockpool/client-core';
import { useState } from 'react';
import { fromEngine } from '../../../platform/language/language.ts';
import { useView } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { failedUnexpectedly } from '../../../ui/own-error.ts';
import { poolName } from '../../../ui/pool-name.ts';
import { Choice } from '../create-pool.tsx';
import { t } from './texts.ts';

export interface Outcomes {
  readonly title: string;
  /** A pool has no result while its change is running. */
  readonly rows: readonly { readonly pool: PoolView; readonly result?: ActionResult }[];
}

type Change = (pool: PoolView, member: MemberView) => Promise<ActionResult>;

/** Another pool is offered only if `fits` accepts the member's entry there, such as one with the same role. */
export function useRepeatInOtherPools(
  pool: PoolView,
  member: MemberView,
  fits: (there: MemberView) => boolean,
) {
  const [chosenIds, setChosenIds] = useState<readonly Id[]>([]);
  const offered = useView().pools.flatMap((other) => {
    const isOwned = other.id !== pool.id && other.role === 'owner' && !other.chat;
    const there = isOwned && other.members.find(({ userId }) => userId === member.userId);
    return there && fits(there) ? { pool: other, member: there } : [];
  });
  const chosen = offered.filter((it) => chosenIds.includes(it.pool.id));
  const places = [{ pool, member }, ...chosen];
  const choices = offered.map(({ pool: other }) => (
    <Choice
      key={other.id}
      isChosen={chosenIds.includes(other.id)}
      onChange={(isOn) =>
        setChosenIds(isOn ? [...chosenIds, other.id] : chosenIds.filter((id) => id !== other.id))
      }
    >
      {t('alsoIn', { pool: poolName(other) })}
    </Choice>
  ));
  /** The changes run in parallel, because the person may lock their phone in a moment, which suspends the page. */
  const changeAll = (title: string, change: Change, show: (outcomes: Outcomes) => void) => {
    let rows: Outcomes['rows'] = places;
    show({ title, rows });
    return Promise.all(
      places.map(async (it, at) => {
        const result = await change(it.pool, it.member).catch(failedUnexpectedly);
        rows = rows.with(at, { pool: it.pool, result });
        show({ title, rows });
      }),
    );
  };
  return { choices, places, changeAll: chosen.length > 0 ? changeAll : undefined };
}

export function OutcomesDialog({
  title,
  rows,
  onClose,
}: Outcomes & { readonly onClose: () => void }) {
  return (
    <Dialog title={title} onClose={onClose}>
      <div role="status">
        {rows.map(({ pool, result }) => (
          <p key={pool.id}>
            <strong>
              <bdi>{poolName(pool)}</bdi>
            </strong>
            <br />
            {result?.ok === false
              ? t('alsoIn.failed', { reason: fromEngine(result.error, 'message') })
              : t(result ? 'alsoIn.done' : 'alsoIn.running')}
          </p>
        ))}
      </div>
      <Button variant="primary" data-first onClick={onClose}>
        {t('alsoIn.close')}
      </Button>
    </Dialog>
  );
}
