// The dialog that sets how fast, and at which hours, this computer transfers files.

import type { TransferLimitsView } from '@rockpool/client-core/window';
import { useCallback } from 'react';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { usePolled } from '../../ui/use-polled.ts';
import { bytesInWords, timeInWords } from '../../ui/words.ts';
import { t, useAgent } from './agent-work.ts';

const RATES = [0, 100_000, 500_000, 1e6, 2e6, 5e6, 10e6, 50e6];
const MINUTES_PER_DAY = 24 * 60;
const HOURS = Array.from({ length: 24 }, (_, hour) => hour * 60);
const ALWAYS = -1;
/** When a person first chooses a start time, the end is set this many minutes later. */
const DEFAULT_PERIOD_MINUTES = 8 * 60;

export function LimitsDialog({ onClose }: { readonly onClose: () => void }) {
  const askAgent = useAgent();
  const read = useCallback(() => askAgent('limits', { changes: {} }), [askAgent]);
  const { value: limits, refresh } = usePolled(read);
  const { busy, error, run } = useAction();
  const change = (changes: Partial<TransferLimitsView>) =>
    run(() => askAgent('limits', { changes })).then(refresh);
  return (
    <Dialog title={t('limits.title')} onClose={onClose}>
      <p data-first tabIndex={-1}>
        {t('limits.lead')}
      </p>
      <p role="status">{limits?.pause !== undefined && t('limits.paused')}</p>
      {error && <Failure error={error} />}
      {limits && (
        <>
          {(['up', 'down'] as const).map((direction) => (
            <SelectField
              key={direction}
              label={t(`limits.${direction}`)}
              value={limits[direction]}
              options={including(limits[direction], RATES).map(rateOption)}
              onChoose={(rate) => change({ [direction]: rate })}
            />
          ))}
          <Hours hours={limits.hours} onChoose={(hours) => change({ hours })} />
          {(['pauseMetered', 'pauseBattery'] as const).map((name) => (
            <div key={name}>
              <Switch
                label={t(`limits.${name}`)}
                isOn={limits[name] === 1}
                busy={busy}
                onChange={(isOn) => change({ [name]: isOn ? 1 : 0 })}
              >
                {t(`limits.${name}Hint`)}
              </Switch>
            </div>
          ))}
        </>
      )}
    </Dialog>
  );
}

function Hours(props: {
  readonly hours: TransferLimitsView['hours'];
  readonly onChoose: (hours: TransferLimitsView['hours']) => unknown;
}) {
  const [from, until] = props.hours;
  const isAlways = until - from === MINUTES_PER_DAY;
  const chooseStart = (start: number) => {
    if (start === ALWAYS) return props.onChoose([0, MINUTES_PER_DAY]);
    const keepsEnd = !isAlways && start !== until % MINUTES_PER_DAY;
    return props.onChoose([
      start,
      keepsEnd ? until : (start + DEFAULT_PERIOD_MINUTES) % MINUTES_PER_DAY,
    ]);
  };
  return (
    <>
      <SelectField
        label={t('limits.from')}
        value={isAlways ? ALWAYS : from}
        options={[
          { value: ALWAYS, text: t('limits.always') },
          ...including(from, HOURS).map(timeOption),
        ]}
        onChoose={chooseStart}
      />
      {!isAlways && (
        <SelectField
          label={t('limits.until')}
          value={until}
          options={including(until, HOURS)
            .filter((minute) => minute !== from)
            .map(timeOption)}
          onChoose={(end) => props.onChoose([from, end])}
        />
      )}
    </>
  );
}

/** The current value is added to the list, because `rockpool limits` can set values that the list lacks. */
function including(value: number, values: readonly number[]): readonly number[] {
  return [...new Set([...values, value])].sort((a, b) => a - b);
}

function rateOption(value: number) {
  const text = value === 0 ? t('limits.none') : t('limits.rate', { size: bytesInWords(value) });
  return { value, text };
}

function timeOption(value: number) {
  return { value, text: timeInWords(new Date(2001, 0, 1, 0, value).getTime()) };
}
