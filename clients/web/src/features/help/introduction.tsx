import { ArrowLeftRight, Compass, Moon, Smartphone, X } from 'lucide-react';
import { useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import english from '../../../messages/en/introduction.json' with { type: 'json' };
import { isAtPhoneAddress, useOriginForPhone } from '../../platform/address-kind.ts';
import { texts } from '../../platform/language/texts.ts';
import { pageFlag } from '../../platform/page-flag.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { focusPane } from '../../shell/focus.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { partOnUse } from '../../ui/on-use.tsx';
import './introduction.css';

const PhoneAddress = partOnUse(
  async () => (await import('../account/phone-address.tsx')).PhoneAddress,
);

const t = texts('introduction', english);

const SCREENS = [
  { name: 'direct', Icon: ArrowLeftRight },
  { name: 'awake', Icon: Moon },
  { name: 'phone', Icon: Smartphone },
] as const;

const seen = pageFlag('rockpool-introduction-seen');

/** The introduction as part of a new account's first screen, where it interrupts nothing. */
export function FirstIntroduction() {
  const [isSeen, setIsSeen] = useState(seen.isSet);
  const { me } = useView();
  if (isSeen || me?.isReadingPools) return null;
  const end = () => {
    seen.set(true);
    setIsSeen(true);
    focusPane('conversation');
  };
  return (
    <section className="introduction-card" aria-label={t('title')}>
      <Screens look="plain" onEnd={end} />
    </section>
  );
}

/** Offers the introduction to people who arrive by an invite, and so never see the first screen. */
export function IntroductionOffer() {
  const [isSeen, setIsSeen] = useState(seen.isSet);
  if (isSeen) return null;
  const end = (next: () => void) => {
    seen.set(true);
    setIsSeen(true);
    next();
  };
  return (
    <div className="introduction-offer">
      <Button
        look="quiet"
        icon={<Compass aria-hidden="true" />}
        onClick={() => end(() => openDialog('introduction'))}
      >
        {t('offer')}
      </Button>
      <IconButton
        label={t('declineOffer')}
        icon={<X />}
        onClick={() => end(() => focusPane('pools'))}
      />
    </div>
  );
}

export function IntroductionDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <Screens look="primary" onEnd={onClose} />
    </Dialog>
  );
}

function Screens(props: { readonly onEnd: () => void; readonly look: 'primary' | 'plain' }) {
  const { onEnd, look } = props;
  const { me } = useView();
  const isOnPhone =
    isAtPhoneAddress() || me?.devices.some((it) => it.isThis && it.kind === 'phone');
  const canAdd = me?.temporaryUntilMs === undefined && !isOnPhone;
  const screens = SCREENS.filter(({ name }) => canAdd || name !== 'phone');
  const textOf = (name: (typeof SCREENS)[number]['name']) =>
    me?.mailbox === undefined || name === 'phone' ? name : (`${name}.mailbox` as const);
  const hasAddress = useOriginForPhone() !== undefined;
  const [at, setAt] = useState(0);
  const heading = useRef<HTMLHeadingElement>(null);
  const isLast = at >= screens.length - 1;
  const addsPhone = screens[at]?.name === 'phone' && hasAddress;
  const endsHere = isLast && !addsPhone;
  const show = (index: number) => {
    flushSync(() => setAt(index));
    heading.current?.focus();
  };
  return (
    <div className="introduction">
      {screens.map(({ name, Icon }, index) =>
        // The short screens are stacked, so that the Next button stays in its place.
        name === 'phone' && index !== at ? null : (
          <div key={name} className="introduction-screen" inert={index !== at}>
            <div className="introduction-head">
              <Icon aria-hidden="true" />
              <div>
                <p className="soft small">{t('place', { at: index + 1, count: screens.length })}</p>
                <h2 ref={index === at ? heading : undefined} tabIndex={-1} data-first>
                  {t(`${textOf(name)}.title`)}
                </h2>
              </div>
            </div>
            <p>{t(`${textOf(name)}.text`)}</p>
            {name === 'phone' && <PhoneAddress />}
            {name === 'phone' && hasAddress && <p>{t('phone.then')}</p>}
          </div>
        ),
      )}
      <div className="dialog-actions">
        {!endsHere && (
          <Button look="quiet" onClick={onEnd}>
            {t(isLast ? 'done' : 'skip')}
          </Button>
        )}
        {at > 0 && (
          <Button look="quiet" onClick={() => show(at - 1)}>
            {t('back')}
          </Button>
        )}
        {!isLast && (
          <Button look={look} onClick={() => show(at + 1)}>
            {t('next')}
          </Button>
        )}
        {addsPhone && (
          <Button look={look} onClick={() => openDialog('add-device')}>
            {t('addPhone')}
          </Button>
        )}
        {endsHere && (
          <Button look={look} onClick={onEnd}>
            {t('done')}
          </Button>
        )}
      </div>
    </div>
  );
}
