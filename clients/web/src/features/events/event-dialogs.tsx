// Planning, repeating and cancelling an event.

import type { Id, PoolView } from '@rockpool/client-core';
import { toCleanLine } from '@rockpool/protocol';
import type { FormEvent } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { useFormDraft } from '../../shell/composer/use-form-draft.ts';
import { useSendApart } from '../../shell/composer/use-outbox.ts';
import type { PoolProps, PopupProps } from '../../shell/feature.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { mayWrite } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { EventFacts } from './event-card.tsx';
import { eventOf, type Plan } from './event-text.ts';
import { inMenu } from './menu-texts.ts';
import { DAY_MS, nextWeek, pollOfPlan, startMsOf } from './plan.ts';
import { answersInWords, dayInWords, ownZone, t, zoneInWords } from './texts.ts';

/** Two of these, the time and the zone fit into the question of a poll. */
const LENGTH_MAX = 120;
/** The text of an event has a year of four digits. */
const START = /^\d{4}-\d\d-\d\dT\d\d:\d\d$/;

export function PlanDialog(
  props: PoolProps & { readonly first?: Plan; readonly repeats?: Id; readonly onClose: () => void },
) {
  const { pool, first, onClose } = props;
  const sendPoll = useSendApart(pool, 'public');
  const { zone = ownZone(), ...empty } = first ?? { title: '', start: '', place: '' };
  const { form, change, clear } = useFormDraft(pool.id, `event/${props.repeats ?? 'new'}`, empty);
  const plan = { ...form, zone };
  const field = (name: keyof typeof form) => ({
    value: form[name],
    onChange: ({ target }: { target: HTMLInputElement }) => change({ [name]: target.value }),
  });
  const leftMs = START.test(plan.start) ? startMsOf(plan) - Date.now() : Number.NaN;
  const keptDays = pool.rules?.keptDays ?? 0;
  const send = (event: FormEvent) => {
    event.preventDefault();
    const poll = pollOfPlan(plan, answersInWords());
    sendPoll({ text: plan.title, newPoll: poll }, () => {
      clear();
      onClose();
    });
  };
  return (
    <Dialog title={inMenu(first ? 'repeat' : 'plan')} onClose={onClose}>
      <form className="dialog-form" onSubmit={send}>
        <TextField label={t('title')} dir="auto" maxLength={LENGTH_MAX} {...field('title')} />
        <TextField
          label={t('start')}
          type="datetime-local"
          max="9999-12-31T23:59"
          hint={leftMs <= 0 ? t('past') : t('zone', { zone: zoneInWords(plan.zone) })}
          {...field('start')}
        />
        <TextField label={t('place')} dir="auto" maxLength={LENGTH_MAX} {...field('place')} />
        {keptDays > 0 && leftMs > keptDays * DAY_MS && <Caution>{t('expires')}</Caution>}
        <Button
          look="primary"
          type="submit"
          disabled={toCleanLine(plan.title) === '' || !(leftMs > 0)}
        >
          {t('send')}
        </Button>
      </form>
    </Dialog>
  );
}

function usePool(): PoolView | undefined {
  const { poolId } = useMessageContext();
  return useView().pools.find(({ id }) => id === poolId);
}

export function RepeatDialog({ entry, onClose }: PopupProps) {
  const pool = usePool();
  const event = eventOf(entry);
  return (
    pool &&
    event && (
      <PlanDialog {...{ pool, onClose }} repeats={entry.id} first={nextWeek(event, Date.now())} />
    )
  );
}

/** It shows the date, because repeated events have the same title. */
export function CancelDialog({ entry, onClose }: PopupProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const pool = usePool();
  const event = eventOf(entry);
  if (pool === undefined || event === undefined) return null;
  const cancel = async () => {
    // Closing a poll notifies nobody, so a reply does. It goes first: if the page stops in between, people know, and the
    // event can be cancelled again, without a second reply.
    if (mayWrite(pool)) {
      const text = `${t('cancel.said')} ${event.title} · ${dayInWords(event)}`;
      const said = await rockpool.sendText(pool.id, text, {
        replyTo: entry.id,
        sendId: `cancel-${entry.id}`,
      });
      if (!said.ok) return said;
    }
    const closed = await rockpool.closePoll(pool.id, entry.id);
    if (closed.ok) onClose();
    return closed;
  };
  return (
    <Dialog title={t('cancel.title')} onClose={onClose}>
      <p>
        <strong dir="auto">{event.title}</strong>
        <EventFacts event={event} />
      </p>
      <p>{t('cancel.effect')}</p>
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button data-first onClick={onClose}>
          {t('cancel.keep')}
        </Button>
        <Button look="danger" busy={busy} onClick={() => run(cancel)}>
          {inMenu('cancel')}
        </Button>
      </div>
    </Dialog>
  );
}
