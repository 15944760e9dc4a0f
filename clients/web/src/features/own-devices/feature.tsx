// "My devices", the pool in which the devices of one person meet.

import type { Id } from '@rockpool/client-core';
import { BookmarkPlus } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { type ActionHost, atEnd, type Feature } from '../../shell/feature.ts';
import type { Message } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { partOnUse } from '../../ui/on-use.tsx';
import { useSettled } from '../../ui/use-settled.ts';
import { firstSyncInWords } from './first-sync-words.ts';
import { t } from './texts.ts';
import './own-pool.css';

const OwnPoolDetails = partOnUse(
  async () => (await import('./own-pool-details.tsx')).OwnPoolDetails,
);

const DOUBLE_CLICK_MS = 3_000;
/** The message that is being copied, or was a moment ago. */
let lastSaved: { readonly id: Id; readonly untilMs: number } | undefined;

export const ownDevices: Feature = {
  pageBars: [atEnd(FirstSyncNote)],
  messageActions: [
    {
      name: 'save',
      Icon: BookmarkPlus,
      label: () => t('action.save'),
      isInBar: true,
      isAllowed: (entry, { ownPool }) =>
        ownPool === 'other' && (entry.kind === 'text' || entry.transfer.state === 'complete'),
      run: save,
    },
  ],
  ownDetailSections: [OwnPoolDetails],
};

/** Copies a message to "My devices". A double click makes one copy. */
async function save({ id, kind }: Message, { rockpool, poolId, tell, succeeds }: ActionHost) {
  if (lastSaved?.id === id && Date.now() < lastSaved.untilMs) return;
  lastSaved = { id, untilMs: Number.POSITIVE_INFINITY };
  if (kind === 'file') tell('info', t('saving'));
  const isSaved = await succeeds(rockpool.saveEntry(poolId, id));
  lastSaved = isSaved ? { id, untilMs: Date.now() + DOUBLE_CLICK_MS } : undefined;
  if (isSaved) tell('good', t('saved'));
}

/** Says what a device that is new in the account waits for, unless that is over in a moment. */
function FirstSyncNote() {
  const { rockpool } = useServices();
  const { me, pools } = useView();
  const takesLong = useSettled(me?.firstSync !== undefined, false);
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
