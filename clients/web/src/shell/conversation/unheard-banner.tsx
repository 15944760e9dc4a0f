// The banner that names offline devices which may have messages that this device has not received.

import type { Id, PoolView } from '@rockpool/client-core';
import { X } from 'lucide-react';
import { useMemo, useState } from 'react';
import { useView } from '../../platform/services.ts';
import { IconButton } from '../../ui/button.tsx';
import { DEVICE_KINDS } from '../../ui/device-words.ts';
import { shownName } from '../../ui/distinct-name.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { listInWords } from '../../ui/words.ts';
import type { PoolBanner } from '../banners/ranked-banners.ts';
import { t } from './texts.ts';
import './unheard-banner.css';

/** With more devices than this, the list of names is collapsed. */
const NAMED_MAX = 2;

/** The pools in which the person has closed the banner. The banner stays closed as long as this page is open. */
const closedIn = new Set<Id>();

/** Returns a banner that names the devices that may have messages which this device could not fetch. */
export function useOfflineDevicesBanner(pool: PoolView): PoolBanner | undefined {
  const { server } = useView();
  const [isClosed, setClosed] = useState(closedIn.has(pool.id));
  const { members, unheard } = pool;
  // The names are memoised, because a large pool has hundreds of devices and is rendered several times for each
  // message.
  const values = useMemo(() => devicesInWords(members, new Set(unheard)), [members, unheard]);
  const isConnecting =
    server.status === 'connecting' ||
    pool.members.some(({ devices }) => devices.some(({ path }) => path === 'connecting'));
  const isSettled = useSettled(values.count > 0 && !isConnecting, false);
  // Once shown, the banner stays during later connection attempts, so that it does not flicker.
  const [wasSettled, setWasSettled] = useState(false);
  if (isSettled && !wasSettled) setWasSettled(true);
  if (values.count === 0 && wasSettled && !isSettled) setWasSettled(false);
  if (isClosed || !wasSettled || values.count === 0) return undefined;
  const content = (
    <div className="unheard soft small">
      {values.count <= NAMED_MAX ? (
        <p>{t('unheard.named', values)}</p>
      ) : (
        <details>
          <summary>{t('unheard.many', values)}</summary>
          <p>{values.names}</p>
        </details>
      )}
      <IconButton
        label={t('unheard.close')}
        icon={<X />}
        onClick={() => {
          closedIn.add(pool.id);
          setClosed(true);
        }}
      />
    </div>
  );
  return { topic: 'unheard', content };
}

function devicesInWords(members: PoolView['members'], unheard: ReadonlySet<Id>) {
  const names = members.flatMap((member) =>
    member.devices
      .filter(({ deviceId }) => unheard.has(deviceId))
      .map((it) => it.name ?? DEVICE_KINDS[it.kind].name)
      .map((device) =>
        member.isMe
          ? t('unheard.mine', { device })
          : t('unheard.of', { name: shownName(member), device }),
      ),
  );
  return { count: names.length, names: listInWords(names) };
}
