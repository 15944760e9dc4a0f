import type { Id, OwnDeviceView, PoolView } from '@rockpool/client-core';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { DEVICE_KINDS } from '../../ui/device-kinds.ts';
import { ownDeviceName } from '../../ui/own-device-name.ts';
import { lastSeenInWords } from '../../ui/words.ts';
import { LinkList } from '../file-links/link-list.tsx';
import { useFileLinks } from '../file-links/use-file-links.ts';
import { FileList } from '../files/file-list.tsx';
import { KeptField } from '../pools/rules/kept-field.tsx';
import { t } from './texts.ts';
import { TransferHistory } from './transfer-history.tsx';
import '../../ui/two-lines.css';
import './own-pool.css';

/** The details of "My devices": the devices, links and files, and what all devices have sent and received. */
export function OwnPoolDetails(props: {
  readonly pool: PoolView;
  readonly onShow: (entryId: Id) => void;
}) {
  const { rockpool } = useServices();
  const { me, server } = useView();
  const { links, refresh } = useFileLinks();
  const devices = (me?.devices ?? []).filter(({ isTemporary }) => !isTemporary);
  return (
    <>
      <div className="details-actions">
        <Button look="quiet" onClick={() => openDialog('add-device')}>
          {t('addDevice')}
        </Button>
        <Button look="quiet" onClick={() => openDialog('devices')}>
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
                  <strong className="two-lines">{ownDeviceName(device, devices).full}</strong>
                  <p className="soft small">
                    {kind} · {presenceInWords(device)}
                  </p>
                </div>
              </li>
            );
          })}
        </ul>
        {server.level === 1 && <p className="details-no-files soft small">{t('afterUpgrade')}</p>}
      </section>
      <LinkList links={links} onRevoked={refresh} />
      <FileList pool={props.pool} onShow={props.onShow} />

      <div className="own-pool-kept">
        <KeptField
          where="own"
          days={props.pool.keptDaysHere ?? 0}
          onChange={(days) => rockpool.setKeptDaysHere(props.pool.id, days)}
        />
      </div>
      <TransferHistory />
    </>
  );
}

function presenceInWords({ isThis, online, lastSeenMs }: OwnDeviceView): string {
  if (isThis) return t('thisDevice');
  if (online) return t('online');
  return lastSeenMs === undefined ? t('offline') : lastSeenInWords(lastSeenMs, Date.now());
}
