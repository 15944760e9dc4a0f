// The details pane of "My devices".

import type { Id, OwnDeviceView, PoolView, Transfer } from '@rockpool/client-core';
import { ArrowDownToLine, ArrowUpFromLine } from 'lucide-react';
import { useEffect, useState } from 'react';
import { hashOf } from '../../platform/place/place.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Advanced } from '../../ui/advanced.tsx';
import { Button } from '../../ui/button.tsx';
import { DEVICE_KINDS, ownDeviceName } from '../../ui/device-words.ts';
import { poolName } from '../../ui/pool-name.ts';
import { bytesInWords, lastSeenInWords, listInWords, shortTimeInWords } from '../../ui/words.ts';
import { SilenceMark } from '../account/lost-device-banners.tsx';
import { LinkList, useFileLinks } from '../file-links/link-list.tsx';
import { SharedButton } from '../files/shared/shared-button.tsx';
import { RetentionField } from '../pools/rules/kept-field.tsx';
import { t } from './texts.ts';
import '../../ui/two-lines.css';
import './own-pool.css';

/** Shows the person's devices, file links and files, and what all the devices have sent and received. */
export function OwnPoolDetails(props: {
  readonly pool: PoolView;
  readonly onShow: (entryId: Id) => void;
}) {
  const { rockpool } = useServices();
  const { me } = useView();
  const { links, refresh } = useFileLinks();
  const devices = (me?.devices ?? []).filter(({ isTemporary }) => !isTemporary);
  return (
    <>
      <div className="details-actions">
        <Button variant="quiet" onClick={() => openDialog('add-device')}>
          {t('addDevice')}
        </Button>
        <Button variant="quiet" onClick={() => openDialog('devices')}>
          {t('manage')}
        </Button>
      </div>
      <section>
        <h3>{t('devices')}</h3>
        <ul aria-label={t('devices')} className="details-members">
          {devices.map((device) => {
            const { Icon, name: kind } = DEVICE_KINDS[device.kind];
            return (
              <li key={device.deviceId} className="details-member">
                <Icon aria-hidden="true" className="own-pool-icon" />
                <div className="details-member-words">
                  <strong className="two-lines" dir="auto">
                    {ownDeviceName(device, devices).full}
                  </strong>
                  <p className="soft small">
                    {kind} · {presenceInWords(device)}
                  </p>
                  <SilenceMark device={device} offersRemoval />
                </div>
              </li>
            );
          })}
        </ul>
      </section>
      <Advanced>
        <RetentionField
          where="own"
          days={props.pool.keptDaysHere ?? 0}
          onChange={(days) => rockpool.setKeptDaysHere(props.pool.id, days)}
        />
      </Advanced>
      <LinkList links={links} onRevoked={refresh} />
      <SharedButton />
      <TransferHistory />
    </>
  );
}

function presenceInWords({ isThis, online, lastSeenMs }: OwnDeviceView): string {
  if (isThis) return t('thisDevice');
  if (online) return t('online');
  return lastSeenMs === undefined ? t('offline') : lastSeenInWords(lastSeenMs, Date.now());
}

const TRANSFERS_PER_PAGE = 20;
/** The history is polled at this interval, because it is not part of the view and nothing reports its changes. */
const REFRESH_MS = 2_000;

/** The files that the person's devices have sent and received in all pools. */
function TransferHistory() {
  const { rockpool } = useServices();
  const { me, pools, ownPool } = useView();
  const [transfers, setTransfers] = useState(() => rockpool.transfers());
  const [shown, setShown] = useState(TRANSFERS_PER_PAGE);
  useEffect(() => {
    const timer = setInterval(() => setTransfers(rockpool.transfers()), REFRESH_MS);
    return () => clearInterval(timer);
  }, [rockpool]);
  if (transfers.length === 0 || me === undefined) return null;

  const devices = me.devices.filter(({ isTemporary }) => !isTemporary);
  const placeInWords = ({ direction, deviceId, poolId }: Transfer) => {
    const device = devices.find(
      (it) => it.deviceId === deviceId || it.formerIds?.includes(deviceId),
    );
    const pool = [ownPool, ...pools].find((it) => it?.id === poolId);
    return t(direction === 'sent' ? 'sent' : 'received', {
      hasDevice: device !== undefined,
      device: device ? ownDeviceName(device, devices).full : '',
      hasPool: pool !== undefined,
      pool: pool ? poolName(pool) : '',
    });
  };
  return (
    <section>
      <h3>{t('history')}</h3>
      <ul aria-label={t('history')} className="details-members">
        {transfers.slice(0, shown).map((transfer) => {
          const { direction, name, size, timeMs, deviceId, poolId, entryId, savedAs } = transfer;
          const course = peersAndSpeedInWords(transfer);
          const Icon = direction === 'sent' ? ArrowUpFromLine : ArrowDownToLine;
          return (
            <li key={[deviceId, poolId, entryId, timeMs, name].join()} className="details-member">
              <Icon aria-hidden="true" className="own-pool-icon" />
              <div className="details-member-words">
                {entryId === undefined ? (
                  <span className="two-lines" dir="auto">
                    {name}
                  </span>
                ) : (
                  <a
                    className="two-lines own-pool-transfer"
                    dir="auto"
                    href={hashOf({ poolId, entryId })}
                  >
                    {name}
                  </a>
                )}
                <p className="soft small">
                  {bytesInWords(size)} · {shortTimeInWords(timeMs, Date.now())}
                </p>
                <p className="soft small two-lines">{placeInWords(transfer)}</p>
                {course !== '' && <p className="soft small two-lines">{course}</p>}
                {savedAs !== undefined && (
                  <p className="soft small two-lines">{t('savedAs', { name: savedAs })}</p>
                )}
              </div>
            </li>
          );
        })}
      </ul>
      {shown < transfers.length && (
        <Button variant="quiet" onClick={() => setShown(shown + TRANSFERS_PER_PAGE)}>
          {t('olderTransfers')}
        </Button>
      )}
    </section>
  );
}

/** Says with whom and how fast a file was exchanged, as far as that is known. */
function peersAndSpeedInWords({ direction, people = [], bytesPerSecond }: Transfer): string {
  const who =
    people.length > 0 && t(direction === 'sent' ? 'to' : 'from', { names: listInWords(people) });
  const speed = bytesPerSecond && t('perSecond', { size: bytesInWords(bytesPerSecond) });
  return [who, speed].filter(Boolean).join(' · ');
}
