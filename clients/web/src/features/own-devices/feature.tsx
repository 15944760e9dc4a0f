// The feature for "My devices", the pool that contains only one person's devices.

import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { atEnd, type Feature } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { useSettled } from '../../ui/use-settled.ts';
import { mayUnlock } from '../restore/passkey-states.ts';
import { lockedInWords } from '../restore/texts.ts';
import { InWebClient } from '../window/window-banners.tsx';
import { CopiedText } from './copied-text.tsx';
import { firstSyncInWords, poolsSentence } from './first-sync-words.ts';
import { OwnPoolDetails } from './own-pool-details.tsx';
import { t } from './texts.ts';
import './own-pool.css';

export const ownDevices: Feature = {
  pageBars: [atEnd(FirstSyncBanner)],
  messageBodies: [{ takes: (entry) => entry.clipboard !== undefined, Body: CopiedText }],
  // The list of pools does not preview a copied text, because people copy passwords and the list is always in sight.
  messageTraits: [({ clipboard }) => clipboard && { words: t('clipboard.words') }],
  ownDetailSections: [OwnPoolDetails],
};

/** On a newly added device, says what the first sync is waiting for. Nothing is shown if the sync finishes quickly. */
function FirstSyncBanner() {
  const { rockpool } = useServices();
  const { me, pools } = useView();
  const takesLong = useSettled(me?.firstSync !== undefined, false);
  const stopWaiting = () => {
    rockpool.stopWaiting();
    // The focused button disappears, so the focus moves to the message field.
    document.querySelector<HTMLElement>('main textarea')?.focus();
  };
  return (
    <div role="status">
      {takesLong && me?.restore?.isFetching && (
        <Banner topic="newDevice">
          <div className="first-sync">
            <p>{t('fetching')}</p>
          </div>
        </Banner>
      )}
      {takesLong && me?.firstSync !== undefined && !me.restore?.isFetching && (
        <Banner topic="newDevice">
          <div className="first-sync">
            <p>
              <strong>{t('isNew')}</strong>{' '}
              {me.restore?.isLocked
                ? `${lockedInWords(me)} ${poolsSentence(me.firstSync, pools)}`
                : firstSyncInWords(me.firstSync, me.devices, pools)}
            </p>
            {isAgentWindow && me.firstSync.deviceIds.length > 0 && <InWebClient what="firstSync" />}
            {mayUnlock(me) && (
              <Button variant="primary" onClick={() => openDialog('restore')}>
                {t('unlock')}
              </Button>
            )}
            {me.temporaryUntilMs === undefined && !mayUnlock(me) && (
              <Button onClick={() => openDialog('archive')}>{t('importExport')}</Button>
            )}
            <Button title={t('stillArrives')} onClick={stopWaiting}>
              {t('stopWaiting')}
            </Button>
          </div>
        </Banner>
      )}
    </div>
  );
}
