// The screens of the introduction to Rockpool.

import { ArrowLeftRight, Moon, Smartphone } from 'lucide-react';
import { useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import english from '../../../messages/en/introduction.json' with { type: 'json' };
import { isAtPhoneAddress, useOriginForPhone } from '../../platform/address-kind.ts';
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { PhoneAddress } from '../account/phone-address.tsx';

const t = texts('introduction', english);

const SCREENS = [
  { name: 'direct', Icon: ArrowLeftRight },
  { name: 'awake', Icon: Moon },
  { name: 'phone', Icon: Smartphone },
] as const;

export function Screens(props: {
  readonly onEnd: () => void;
  readonly variant: 'primary' | 'plain';
}) {
  const { onEnd, variant } = props;
  const { me, server } = useView();
  const isOnPhone =
    isAtPhoneAddress() || me?.devices.some((it) => it.isThis && it.kind === 'phone');
  const canAdd = me?.temporaryUntilMs === undefined && !isOnPhone;
  const screens = SCREENS.filter(({ name }) => canAdd || name !== 'phone');
  // Only while online is it certain that the servers have no mailbox. Otherwise the `.mailbox` texts are used, which
  // are true with or without one.
  const hasNoMailbox = me?.mailbox === undefined && server.status === 'online';
  const textOf = (name: (typeof SCREENS)[number]['name']) =>
    hasNoMailbox || name === 'phone' ? name : (`${name}.mailbox` as const);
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
        // All screens but the tall one about phones are rendered on top of each other, so that the height stays the
        // same and the Next button does not move.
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
          <Button variant="quiet" onClick={onEnd}>
            {t(isLast ? 'done' : 'skip')}
          </Button>
        )}
        {at > 0 && (
          <Button variant="quiet" onClick={() => show(at - 1)}>
            {t('back')}
          </Button>
        )}
        {!isLast && (
          <Button variant={variant} onClick={() => show(at + 1)}>
            {t('next')}
          </Button>
        )}
        {addsPhone && (
          <Button variant={variant} onClick={() => openDialog('add-device')}>
            {t('addPhone')}
          </Button>
        )}
        {endsHere && (
          <Button variant={variant} onClick={onEnd}>
            {t('done')}
          </Button>
        )}
      </div>
    </div>
  );
}
