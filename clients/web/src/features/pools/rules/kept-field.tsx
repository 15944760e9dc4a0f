// The field that sets for how long messages are kept.

import { type ActionResult, KEPT_DAYS_MAX } from '@rockpool/client-core';
import { useRef, useState } from 'react';
import english from '../../../../messages/en/rules.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { Button } from '../../../ui/button.tsx';
import { Caution } from '../../../ui/caution.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { SelectField } from '../../../ui/select-field.tsx';
import { useAction } from '../../../ui/use-action.ts';

const t = texts('rules', english);

const OFFERED_DAYS = [1, 7, 30, 90, 365, KEPT_DAYS_MAX];

export function retentionInWords(days: number): string {
  if (days === 0) return t('forever');
  return days % 365 === 0 ? t('years', { count: days / 365 }) : t('days', { count: days });
}

/** A shorter time deletes messages, so choosing one needs a confirmation. */
export function RetentionField(props: {
  /** `pool` sets the time for all members, and `here` only for this device. `own` is like `here`, in "My devices". */
  readonly where: 'pool' | 'here' | 'own';
  /** With 0 days there is no limit. */
  readonly days: number;
  /** Only times shorter than this are offered. 0 means no limit. */
  readonly daysMax?: number | undefined;
  /** Returns a warning about what else a shorter time would delete. */
  readonly lossAt?: (days: number) => string | undefined;
  readonly onChange: (days: number) => Promise<ActionResult>;
}) {
  const { where, days, daysMax } = props;
  const { busy, error, run } = useAction();
  const [shorter, setShorter] = useState<number>();
  const frame = useRef<HTMLDivElement>(null);
  const endQuestion = () => {
    setShorter(undefined);
    frame.current?.querySelector('select')?.focus();
  };
  const choose = (chosen: number) => {
    const deletes = chosen !== 0 && (days === 0 || chosen < days);
    setShorter(deletes ? chosen : undefined);
    if (!deletes && chosen !== days) void run(() => props.onChange(chosen));
  };
  const loss = shorter === undefined ? undefined : props.lossAt?.(shorter);
  const useful = OFFERED_DAYS.filter((it) => !daysMax || it < daysMax);
  // The current value is offered too, because a program may have set any number of days.
  const offered = [...new Set([0, days, ...useful])].sort((a, b) => a - b);
  return (
    <div className="dialog-form" ref={frame}>
      <SelectField
        label={t(where === 'pool' ? 'pool.kept' : 'here.kept')}
        value={shorter ?? days}
        options={offered.map((value) => ({
          value,
          text: value === 0 && where === 'here' ? t('asPool') : retentionInWords(value),
        }))}
        onChoose={choose}
      />
      {shorter !== undefined && (
        <div role="alert" className="dialog-form" ref={reveal}>
          <Caution>{t(`${where}.deletes`, { time: retentionInWords(shorter) })}</Caution>
          {loss !== undefined && <Caution>{loss}</Caution>}
          <div className="dialog-actions">
            <Button onClick={endQuestion}>{t('cancel')}</Button>
            <Button
              variant="danger"
              busy={busy}
              onClick={() => run(() => props.onChange(shorter)).then(endQuestion)}
            >
              {t('delete')}
            </Button>
          </div>
        </div>
      )}
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}

/** Scrolls the question into view. Otherwise the person could miss it, and think that the choice had taken effect. */
function reveal(question: HTMLElement | null): void {
  question?.scrollIntoView({ block: 'nearest' });
}
