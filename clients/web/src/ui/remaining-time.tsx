import { useEffect, useState } from 'react';
import { t } from './texts.ts';
import { countdownInWords, countdownMilestone } from './words.ts';

const SECOND_MS = 1000;

/** A countdown that is updated every second, but announced by screen readers only occasionally. */
export function RemainingTime({ expiryMs }: { readonly expiryMs: number }) {
  const [nowMs, setNowMs] = useState(() => Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), SECOND_MS);
    return () => clearInterval(timer);
  }, []);
  const leftMs = expiryMs - nowMs;
  return (
    <p className="soft small">
      <span role="timer">{t('countdown', { time: countdownInWords(leftMs) })}</span>
      <span role="status" className="visually-hidden">
        {countdownMilestone(leftMs)}
      </span>
    </p>
  );
}
