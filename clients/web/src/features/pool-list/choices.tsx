// The buttons and the menu that pin, archive and mute a pool.

import type { PoolView } from '@rockpool/client-core';
import { Archive, ArchiveRestore, Bell, BellOff, Pin, PinOff } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/pool-list.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import type { DialogProps, PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { Popup } from '../../ui/popup.tsx';
import { useAction } from '../../ui/use-action.ts';

const t = texts('pool-list', english);

function useChoices({ id, listPlace, notifyLevel }: PoolView) {
  const { rockpool } = useServices();
  const { error, run } = useAction();
  const places = [
    listPlace === 'pinned'
      ? ({ label: t('unpin'), Icon: PinOff, place: 'usual' } as const)
      : ({ label: t('pin'), Icon: Pin, place: 'pinned' } as const),
    listPlace === 'archived'
      ? ({ label: t('unarchive'), Icon: ArchiveRestore, place: 'usual' } as const)
      : ({ label: t('archive'), Icon: Archive, place: 'archived' } as const),
  ].map(({ place, ...shown }, key) => ({
    ...shown,
    // The React key is the position, so that a button keeps the focus when its label changes.
    key,
    choose: () => run(() => rockpool.setListPlace(id, place)),
  }));
  const isMuted = notifyLevel === 'none';
  const mute = {
    ...(isMuted ? { label: t('unmute'), Icon: Bell } : { label: t('mute'), Icon: BellOff }),
    key: places.length,
    choose: () => run(() => rockpool.setNotifyLevel(id, isMuted ? 'all' : 'none')),
  };
  return { places, mute, failure: error && <Failure error={error} /> };
}

export function PinAndArchiveButtons({ pool }: PoolProps) {
  const { places, failure } = useChoices(pool);
  return (
    <>
      {places.map(({ key, label, choose }) => (
        <Button key={key} variant="quiet" onClick={choose}>
          {label}
        </Button>
      ))}
      {failure}
    </>
  );
}

export function PoolMenu({ id, onClose }: DialogProps) {
  const pool = useView().pools.find((it) => it.id === id);
  return pool && <Menu pool={pool} onClose={onClose} />;
}

function Menu({ pool, onClose }: PoolProps & Pick<DialogProps, 'onClose'>) {
  const { places, mute, failure } = useChoices(pool);
  const [beside] = useState(() =>
    document.querySelector(`.pool-rail [data-pool="${pool.id}"]`)?.getBoundingClientRect(),
  );
  return (
    <Popup title={poolName(pool)} beside={beside} onClose={onClose}>
      <div className="popup-choices">
        {[...places, mute].map(({ key, label, Icon, choose }) => (
          <button key={key} type="button" onClick={async () => (await choose()).ok && onClose()}>
            <Icon aria-hidden="true" />
            {label}
          </button>
        ))}
      </div>
      {failure}
    </Popup>
  );
}
