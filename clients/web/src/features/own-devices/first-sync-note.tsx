import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { useSettled } from '../../ui/use-settled.ts';
import { firstSyncInWords } from './first-sync-words.ts';
import { t } from './texts.ts';
import './own-pool.css';

/** Says what a device that is new in the account waits for, unless that is over in a moment. */
export function FirstSyncNote() {
  const { rockpool } = useServices();
  const { me, pools } = useView();
  const takesLong = useSettled(me?.firstSync !== undefined, false);
  const isMadeUp = me?.hasInventedName === true || pools.some((pool) => pool.hasInventedName);
  const stopWaiting = () => {
    rockpool.stopWaiting();
    // The button disappears.
    document.querySelector<HTMLElement>('main textarea')?.focus();
  };
  return (
    <div role="status">
      {takesLong && me?.firstSync !== undefined && (
        <div className="first-sync">
          <p>
            <strong>{t('isNew')}</strong> {firstSyncInWords(me.firstSync, me.devices, pools)}
            {isMadeUp && ` ${t('madeUpNames')}`}
          </p>
          {me.temporaryUntilMs === undefined && (
            <Button onClick={() => openDialog('archive')}>{t('importExport')}</Button>
          )}
          <Button title={t('stillArrives')} onClick={stopWaiting}>
            {t('stopWaiting')}
          </Button>
        </div>
      )}
    </div>
  );
}
