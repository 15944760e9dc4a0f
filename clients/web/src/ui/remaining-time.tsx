// Renders the countdown to an expiry time.

import { useEffect, useState } from 'react';
import { t } from './texts.ts';
import { countdownInWords, countdownMilestone } from './words.ts';

const SECOND_MS = 1000;

/** The countdown is updated every second, but screen readers announce it only occasionally. */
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
