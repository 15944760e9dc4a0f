import type { Alarm } from '@rockpool/client-core';
import { Info, OctagonAlert, RefreshCw } from 'lucide-react';
import { fromEngine } from '../../platform/language/language.ts';
import { t } from './texts.ts';
import './alarm-banner.css';

const ICONS = { notice: Info, check: RefreshCw, stop: OctagonAlert } as const;

/** A warning about this pool's chains, styled by its level. */
export function AlarmBanner({ alarm }: { readonly alarm: Alarm }) {
  const Icon = ICONS[alarm.level];
  return (
    <p className={`alarm alarm-${alarm.level}`} role={alarm.level === 'stop' ? 'alert' : 'status'}>
      <Icon aria-hidden="true" />
      <span>
        {alarm.level === 'stop' && <strong>{t('paused')} </strong>}
        {fromEngine(alarm.message)}
      </span>
    </p>
  );
}
