// The dialogs for planning, editing, repeating and cancelling an event.

import type { EventPlan, Id, PoolView } from '@rockpool/client-core';
import {
  areValidTimes,
  cleanPlan,
  clockAt,
  clockMs,
  DAY_MS,
  dayOf,
  isValidLocalTime,
  lastDayOf,
  NOTES_BYTES_MAX,
  nextWeek,
  overMsOf,
  PLACE_BYTES_MAX,
  plannedSlots,
  restOf,
  TITLE_BYTES_MAX,
  timeMsOf,
  untilAfterMove,
} from '@rockpool/client-core/events';
import { type FormEvent, type ReactNode, useId } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { useFormDraft } from '../../shell/composer/use-form-draft.ts';
import { useSendFromForm } from '../../shell/composer/use-outbox.ts';
import type { PoolProps, PopupProps } from '../../shell/feature.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { EventFacts } from './event-card.tsx';
import { inMenu } from './menu-texts.ts';
import { dayInWords, ownZone, t } from './texts.ts';
import { TimesFields, timesIn, typedTimes } from './times-fields.tsx';

const REPEATS = ['once', 'weekly', 'monthly'] as const;
const SERIES_DEFAULT_MS = 26 * 7 * DAY_MS;

type Form = ReturnType<typeof formOf>;

function formOf(plan: EventPlan) {
  const { title, place = '', notes = '', until = '' } = plan;
  const repeat: (typeof REPEATS)[number] = plan.repeat ?? 'once';
  return { title, place, notes, repeat, until, ...typedTimes(plan) };
}

function planIn(form: Form, zone: string): EventPlan | undefined {
  const { title, place, notes, repeat, until } = form;
  const series = repeat !== 'once' && { repeat, until };
  return cleanPlan({ title, place, notes, zone, ...timesIn(form), ...series });
}

function PlanForm(
  props: PoolProps & {
    readonly first: EventPlan;
    readonly draftName: string;
    /** When the event's message was or will be sent. The pool's retention period (`keptDays`) counts from then. */
    readonly writtenMs: number;
    readonly button: string;
    readonly busy?: boolean;
    readonly isEdit?: boolean;
    readonly onSubmit: (plan: EventPlan, forgetDraft: () => void) => void;
  },
) {
  const { pool, first, writtenMs } = props;
  const { zone } = first;
  const { form, change, clear } = useFormDraft(pool.id, `event/${props.draftName}`, formOf(first));
  const field = (name: 'title' | 'place') => ({
    value: form[name],
    onChange: ({ target }: { target: HTMLInputElement }) => change({ [name]: target.value }),
  });
  const plan = planIn(form, zone);
  const single = form.repeat === 'once' && areValidTimes(timesIn(form)) ? timesIn(form) : undefined;
  const last = (plan && plannedSlots({ plan, firstDay: dayOf(plan.start) }).at(-1)) ?? single;
  const isPast = last !== undefined && overMsOf(last, zone) <= Date.now();
  const keptDays = pool.rules?.keptDays ?? 0;
  const lastDay = lastDayOf(zone, writtenMs, keptDays);
  const isTooLate = lastDay !== undefined && form.repeat !== 'once' && form.until > lastDay;
  const expires =
    single && keptDays > 0 && timeMsOf(single.start, zone) > writtenMs + keptDays * DAY_MS;
  const isReady = plan !== undefined && !isPast && !isTooLate;
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (isReady) props.onSubmit(plan, clear);
  };
  const changeTimes = (part: Partial<Form>) => {
    const follows = part.start && first.repeat && form.until === untilAfterMove(first, form.start);
    change({ ...part, ...(follows && { until: untilAfterMove(first, part.start ?? '') }) });
  };
  return (
    <form className="dialog-form" onSubmit={submit}>
      <TextField label={t('title')} dir="auto" bytesMax={TITLE_BYTES_MAX} {...field('title')} />
      <TimesFields typed={form} {...{ zone, isPast }} change={changeTimes} />
      <RepeatFields {...{ form, lastDay, change }} isFixed={props.isEdit === true} />
      <TextField label={t('place')} dir="auto" bytesMax={PLACE_BYTES_MAX} {...field('place')} />
      <NotesField notes={form.notes} change={change} />
      {expires && <Caution>{t('expires')}</Caution>}
      <Button variant="primary" type="submit" busy={props.busy === true} disabled={!isReady}>
        {props.button}
      </Button>
    </form>
  );
}

function RepeatFields(props: {
  readonly form: Form;
  readonly lastDay: string | undefined;
  readonly isFixed: boolean;
  readonly change: (part: Partial<Form>) => void;
}) {
  const { form, lastDay, change } = props;
  const dates = { ...form, title: t('title'), place: '', notes: '', end: '' };
  const isWrong =
    isValidLocalTime(form.start) && form.until !== '' && planIn(dates, 'UTC') === undefined;
  const limitHint = lastDay && t('until.limit', { day: dayInWords(lastDay) });
  const usual = isValidLocalTime(form.start)
    ? dayOf(clockAt(clockMs(form.start) + SERIES_DEFAULT_MS))
    : '';
  const until = form.until || (lastDay && lastDay < usual ? lastDay : usual);
  return (
    <>
      {!props.isFixed && (
        <SelectField
          label={t('repeat')}
          value={form.repeat}
          options={REPEATS.map((value) => ({ value, text: t(`repeat.${value}`) }))}
          onChoose={(repeat) => change({ repeat, until })}
        />
      )}
      {form.repeat !== 'once' && (
        <TextField
          label={t('until')}
          type="date"
          max={lastDay ?? '2999-12-31'}
          hint={isWrong ? t('until.wrong') : limitHint}
          value={form.until}
          onChange={({ target }) => change({ until: target.value })}
        />
      )}
    </>
  );
}

function NotesField(props: {
  readonly notes: string;
  readonly change: (part: Partial<Form>) => void;
}) {
  const id = useId();
  const tooLong = tooLongInWords(props.notes, NOTES_BYTES_MAX);
  return (
    <div className="field event-notes-field">
      <label htmlFor={id}>{t('notes')}</label>
      <textarea
        id={id}
        dir="auto"
        rows={2}
        value={props.notes}
        aria-invalid={tooLong !== undefined}
        aria-describedby={tooLong && `${id}-hint`}
        onChange={({ target }) => props.change({ notes: target.value })}
      />
      {tooLong && (
        <p id={`${id}-hint`} className="field-wrong small">
          {tooLong}
        </p>
      )}
    </div>
  );
}

export function PlanDialog(
  props: PoolProps & {
    readonly copy?: { readonly title: string; readonly of: string; readonly plan: EventPlan };
    readonly copyOf?: Id;
    readonly children?: ReactNode;
    readonly onClose: () => void;
  },
) {
  const { pool, copy, copyOf, onClose } = props;
  const send = useSendFromForm(pool, 'public');
  return (
    <Dialog title={copy?.title ?? inMenu('plan')} onClose={onClose}>
      {props.children}
      <PlanForm
        pool={pool}
        first={copy?.plan ?? { title: '', start: '', zone: ownZone() }}
        draftName={copy?.of ?? 'new'}
        writtenMs={Date.now()}
        button={t('send')}
        onSubmit={(plan, forgetDraft) =>
          send({ text: plan.title, newEvent: plan, ...(copyOf && { copyOf }) }, () => {
            forgetDraft();
            onClose();
          })
        }
      />
    </Dialog>
  );
}

function usePool(): PoolView | undefined {
  const { poolId } = useMessageContext();
  return useView().pools.find(({ id }) => id === poolId);
}

export function EditDialog({ entry, onClose }: PopupProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const pool = usePool();
  const { event } = entry;
  if (pool === undefined || event === undefined) return null;
  const save = async (plan: EventPlan, forgetDraft: () => void) => {
    if (!(await run(() => rockpool.editEvent(pool.id, entry.id, plan))).ok) return;
    forgetDraft();
    onClose();
  };
  return (
    <Dialog title={inMenu('edit')} onClose={onClose}>
      <p className="soft">{t('edit.effect')}</p>
      <PlanForm
        {...{ pool, busy }}
        first={event.plan}
        isEdit
        draftName={`edit/${entry.id}/${event.sequence}`}
        writtenMs={entry.timeMs}
        button={t('edit.save')}
        onSubmit={save}
      />
      {error !== undefined && <Failure error={error} />}
    </Dialog>
  );
}

export function RepeatDialog({ entry, onClose }: PopupProps) {
  const pool = usePool();
  const { event } = entry;
  if (pool === undefined || event === undefined) return null;
  const plan = nextWeek(event.plan, Date.now());
  return (
    <PlanDialog {...{ pool, onClose }} copy={{ title: inMenu('repeat'), of: entry.id, plan }} />
  );
}

export function PostAgainDialog({ entry, onClose }: PopupProps) {
  const pool = usePool();
  const { event } = entry;
  if (pool === undefined || event === undefined) return null;
  const plan = restOf(event, Date.now());
  const copy = { title: inMenu('postAgain'), of: `again/${entry.id}/${event.sequence}`, plan };
  return (
    <PlanDialog {...{ pool, copy, onClose }} copyOf={entry.id}>
      {!event.isCancelled && event.overMs > Date.now() && <Caution>{t('again.effect')}</Caution>}
    </PlanDialog>
  );
}

/** The dialog shows the event's date, because repeated events have the same title. */
export function CancelDialog({ entry, onClose }: PopupProps) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const { busy, error, run } = useAction();
  const { event } = entry;
  if (event === undefined) return null;
  const cancel = async () => {
    if ((await run(() => rockpool.cancelEvent(poolId, entry.id))).ok) onClose();
  };
  return (
    <Dialog title={t('cancel.title')} onClose={onClose}>
      <p>
        <strong dir="auto">{event.plan.title}</strong>
        <EventFacts plan={event.plan} date={event.next} />
      </p>
      {event.plan.repeat && <Caution>{t('cancel.series')}</Caution>}
      <p>{t('cancel.effect')}</p>
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button data-first onClick={onClose}>
          {t('cancel.keep')}
        </Button>
        <Button variant="danger" busy={busy} onClick={cancel}>
          {inMenu('cancel')}
        </Button>
      </div>
    </Dialog>
  );
}
