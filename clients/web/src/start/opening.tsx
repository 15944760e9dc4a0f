import { useEffect, useState } from 'react';
import { Button } from '../ui/button.tsx';
import { WelcomeFrame } from '../ui/welcome-frame.tsx';
import { t } from './texts.ts';

const LONG_MS = 8_000;

/** Shown while the app starts: nothing visible at first, and after LONG_MS a hint. */
export function Opening() {
  const [long, setLong] = useState(false);

  useEffect(() => {
    const timer = setTimeout(() => setLong(true), LONG_MS);
    return () => clearTimeout(timer);
  }, []);

  if (!long) {
    return (
      <p className="visually-hidden" role="status">
        {t('opening')}
      </p>
    );
  }
  return (
    <WelcomeFrame title={t('opening')}>
      <p role="status">{t('openingTakesLong')}</p>
      <Button onClick={() => location.reload()}>{t('reload')}</Button>
    </WelcomeFrame>
  );
}
