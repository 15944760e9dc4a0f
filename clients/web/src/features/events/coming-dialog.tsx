// The dialog that lists the upcoming dates of a pool's events, each with this person's answer.

import type { DateChange, EventAnswer, EventPlan, ListedDate } from '@rockpool/client-core';
import { areValidTimes, DATES_LISTED, overMsOf } from '@rockpool/client-core/events';
import { Pencil } from 'lucide-react';
import { type FormEvent, useId, useState } from 'react';
import { openDialog, openEntry } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { hasAllFeatures, maySend, mayWrite } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { EventFacts, EventNotes } from './event-card.tsx';
import { inMenu } from './menu-texts.ts';
import { ANSWERS, t, timesInWords } from './texts.ts';
import { TimesFields, timesIn, typedTimes } from './times-fields.tsx';
import { useQuery } from './use-asked.ts';

export function ComingDialog({ pool, onClose }: PoolProps & { readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const [limit, setLimit] = useState(DATES_LISTED);
  const [changed, setChanged] = useState<ListedDate>();
  const [opened, setOpened] = useState<{ date: ListedDate; plan: EventPlan }>();
  const { events = [] } = pool;
  const basis = events.map(({ id, event }) => [id, event?.revision, event?.next.date]).join();
  const list = useQuery(() => rockpool.listEvents(pool.id, limit), `${limit} ${basis}`);
  const mayPlan = mayWrite(pool) && maySend(pool) && hasAllFeatures(pool);
  const mayChange = ({ entryId }: ListedDate) =>
    mayPlan &&
    events.some(({ id, event }) => id === entryId && event?.mayChange && event.plan.repeat);
  const open = (date: ListedDate) => {
    const event = events.find(({ id }) => id === date.entryId)?.event;
    // A later date of a series opens in a dialog, because the card in the conversation shows only the next date.
    if (event && event.next.date !== date.date) setOpened({ date, plan: event.plan });
    else openEntry(pool.id, date.entryId);
  };
  const { dates = [], hasMore = false } = list?.ok ? list.value : {};
  return (
    <Dialog title={inMenu('coming')} onClose={onClose}>
      {dates.length > 0 && (
        <ul className="coming-events">
          {dates.map((date) => (
            <DateRow
              key={`${date.entryId}/${date.date}`}
              {...{ pool, date }}
              onOpen={() => open(date)}
              onChange={mayChange(date) ? () => setChanged(date) : undefined}
            />
          ))}
        </ul>
      )}
      {list?.ok === false ? (
        <Failure error={list.error} />
      ) : (
        dates.length === 0 && (
          <p className="soft" role="status">
            {t(list === undefined ? 'searching' : 'none')}
          </p>
        )
      )}
      {hasMore && <Button onClick={() => setLimit(limit + DATES_LISTED)}>{t('later')}</Button>}
      {mayPlan && <Button onClick={() => openDialog('event')}>{inMenu('plan')}</Button>}
      {changed && <DateDialog pool={pool} date={changed} onClose={() => setChanged(undefined)} />}
      {opened && (
        <Dialog title={opened.plan.title} onClose={() => setOpened(undefined)}>
          <p>
            <EventFacts {...opened} />
            <EventNotes plan={opened.plan} />
          </p>
        </Dialog>
      )}
    </Dialog>
  );
}

function DateRow(
  props: PoolProps & {
    readonly date: ListedDate;
    readonly onOpen: () => void;
    readonly onChange: (() => void) | undefined;
  },
) {
  const { pool, date, onOpen, onChange } = props;
  const { rockpool } = useServices();
  const { error, run } = useAction();
  const id = useId();
  // The answer is shown before the engine confirms it. Tapping the chosen answer again does nothing, so that a double
  // tap does not withdraw the answer.
  const [unsent, setUnsent] = useState<EventAnswer>();
  if (unsent !== undefined && unsent === date.answer) setUnsent(undefined);
  const answer = async (given: EventAnswer) => {
    if (given === (unsent ?? date.answer)) return;
    setUnsent(given);
    const sent = await run(() => rockpool.answerEvent(pool.id, date.entryId, given, date.date));
    if (!sent.ok) setUnsent(undefined);
  };
  return (
    <li data-cancelled={date.isCancelled}>
      <button id={id} type="button" className="coming-date" onClick={onOpen}>
        <strong dir="auto">{date.title}</strong> <time>{timesInWords(date, date.zone)}</time>{' '}
        <span className="soft small">
          {date.isCancelled ? t('date.cancelled') : t('counts', date.counts)}
        </span>
      </button>
      {onChange && (
        <IconButton
          label={t('date.change')}
          aria-describedby={id}
          icon={<Pencil />}
          onClick={onChange}
        />
      )}
      {!date.isCancelled && (
        <fieldset aria-labelledby={id} disabled={!maySend(pool)}>
          {ANSWERS.map((it) => {
            const isChosen = it === (unsent ?? date.answer);
            return (
              <Button
                key={it}
                variant={isChosen ? 'primary' : 'plain'}
                aria-pressed={isChosen}
                onClick={() => answer(it)}
              >
                {t(it)}
              </Button>
            );
          })}
        </fieldset>
      )}
      {error !== undefined && <Failure error={error} />}
    </li>
  );
}

/** Moves or cancels one date of a series. For a cancelled date, submitting the form restores the date. */
function DateDialog(
  props: PoolProps & { readonly date: ListedDate; readonly onClose: () => void },
) {
  const { pool, date, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [typed, setTyped] = useState(typedTimes(date));
  const times = timesIn(typed);
  const isPast = areValidTimes(times) && overMsOf(times, date.zone) <= Date.now();
  const send = async (change: DateChange) => {
    const sent = await run(() =>
      rockpool.changeEventDate(pool.id, date.entryId, date.date, change),
    );
    if (sent.ok) onClose();
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    void send(times);
  };
  return (
    <Dialog title={t('date.change')} onClose={onClose}>
      <p>
        <strong dir="auto">{date.title}</strong>
        <EventFacts plan={{ zone: date.zone }} date={date} />
      </p>
      <form className="dialog-form" onSubmit={submit}>
        <TimesFields
          {...{ typed, isPast }}
          zone={date.zone}
          change={(part) => setTyped({ ...typed, ...part })}
        />
        <p className="soft">{t('edit.effect')}</p>
        {error !== undefined && <Failure error={error} />}
        <div className="dialog-actions">
          {!date.isCancelled && (
            <Button
              variant="danger"
              busy={busy}
              onClick={() => send({ ...timesIn(typedTimes(date)), isCancelled: true })}
            >
              {t('date.cancel')}
            </Button>
          )}
          <Button
            variant="primary"
            type="submit"
            busy={busy}
            disabled={!areValidTimes(times) || isPast}
          >
            {t(date.isCancelled ? 'date.restore' : 'date.move')}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
