// Two banners: one asks whether a device is lost. The other suggests a second passkey or a paper key, with which the
// person could still remove a lost device.

import type { Me, OwnDeviceView } from '@rockpool/client-core';
import { X } from 'lucide-react';
import { useEffect, useState } from 'react';
import english from '../../../messages/en/account-bars.json' with { type: 'json' };
import { pageStorage, storeIfPossible } from '../../platform/adapters/borrowed-computer.ts';
import { isAtPhoneAddress } from '../../platform/address-kind.ts';
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { ownDeviceName } from '../../ui/device-words.ts';
import { dateInWords } from '../../ui/words.ts';
import { listedDevices } from './listed-devices.ts';
import { hasOnlyOnePasskey, lostQuestion, newlySilent, silentSinceMs } from './lost-devices.ts';
import '../notifications/notifications.css';
import './lost-device-banners.css';

const t = texts('account-bars', english);

export function LostDeviceBanners() {
  const { me } = useView();
  // The banners' actions need passkeys, which do not work at the local IP address that phones use.
  if (me === undefined || me.temporaryUntilMs !== undefined || isAtPhoneAddress()) return null;
  return (
    <>
      <LostQuestion me={me} />
      <RecoveryMethodOffer me={me} />
    </>
  );
}

/**
 * Remembers the answers to the banners. The answers are also kept in React state, so that a banner disappears even in a
 * browser that cannot store them.
 */
function useAnswers() {
  const [given, setGiven] = useState<ReadonlyMap<string, string>>(new Map());
  return {
    getItem: (key: string) => given.get(key) ?? pageStorage().getItem(key),
    give(rows: readonly (readonly [string, string])[]) {
      // The focused button disappears with the banner, so the focus moves to the list of pools.
      document.querySelector<HTMLElement>('.pool-rail-item')?.focus();
      for (const [key, value] of rows) storeIfPossible(key, value);
      setGiven(new Map([...given, ...rows]));
    },
  };
}

function LostQuestion({ me }: { readonly me: Me }) {
  const answers = useAnswers();
  useEffect(() => {
    for (const [key, value] of newlySilent(me, pageStorage(), Date.now()))
      storeIfPossible(key, value);
  }, [me]);
  const question = lostQuestion(me, answers, Date.now());
  if (question === undefined) return null;
  const { reason, devices, kept } = question;
  const [device] = devices;
  const count = devices.length;
  const name = ownDeviceName(device, listedDevices(me)).full;
  const day = (timeMs = 0) => dateInWords(timeMs, 'dayAndYear');
  return (
    <Banner topic="lostDevice">
      <section className="notifications-offer" aria-label={t('lost.label')}>
        <p className="small lost-device-question">
          {reason === 'replaced'
            ? t('replaced', { name, date: day(device.addedMs) })
            : t('silent.question', {
                count,
                name,
                date: day(silentSinceMs(me, device, Date.now())),
              })}
        </p>
        <div>
          <Button
            variant="quiet"
            onClick={() => openDialog(count === 1 ? `devices/${device.deviceId}` : 'devices')}
          >
            {t('lost.remove', { count })}
          </Button>
          <Button variant="quiet" onClick={() => answers.give(kept)}>
            {t('lost.keep', { count })}
          </Button>
        </div>
      </section>
    </Banner>
  );
}

/**
 * Suggests a second passkey or a paper key. A declined offer returns after each added device, because every device can
 * be lost.
 */
function RecoveryMethodOffer({ me }: { readonly me: Me }) {
  const answers = useAnswers();
  const key = 'rockpool-second-way-declined';
  const addedMs = me.devices.filter((it) => !it.isTemporary).map((it) => it.addedMs);
  const newestMs = Math.max(...addedMs);
  if (!hasOnlyOnePasskey(me) || addedMs.length < 2 || newestMs <= Number(answers.getItem(key)))
    return null;
  return (
    <Banner topic="secondWay">
      <section className="notifications-offer" aria-label={t('secondWay.label')}>
        <p className="small">{t('secondWay.state')}</p>
        <IconButton
          label={t('secondWay.notNow')}
          icon={<X />}
          onClick={() => answers.give([[key, String(Math.max(newestMs, Date.now()))]])}
        />
        <div>
          <Button variant="quiet" onClick={() => openDialog('paper-key')}>
            {t('secondWay.paperKey')}
          </Button>
          <Button variant="quiet" onClick={() => openDialog('devices')}>
            {t('secondWay.passkey')}
          </Button>
        </div>
      </section>
    </Banner>
  );
}

/**
 * Shows a warning below a device that has not been online for a long time. `offersRemoval` adds a button, for lists
 * that have no remove button of their own.
 */
export function SilenceMark(props: {
  readonly device: OwnDeviceView;
  readonly offersRemoval?: boolean;
}) {
  const { device } = props;
  const { me } = useView();
  if (me === undefined || silentSinceMs(me, device, Date.now()) === undefined) return null;
  return (
    <>
      <p className="small">
        <strong>{t('silent.mark')}</strong>
      </p>
      {props.offersRemoval && (
        <Button
          aria-label={t('removeNamed', { name: ownDeviceName(device, listedDevices(me)).full })}
          onClick={() => openDialog(`devices/${device.deviceId}`)}
        >
          {t('remove')}
        </Button>
      )}
    </>
  );
}
