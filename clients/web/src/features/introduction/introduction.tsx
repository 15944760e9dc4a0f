import { ArrowLeftRight, Moon, Smartphone } from 'lucide-react';
import { useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { openDialog } from '../../place/use-place.ts';
import { useView } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { pageFlag } from '../../ui/page-flag.ts';
import { PhoneAddress } from '../devices/phone-address.tsx';
import { focusPane } from '../keyboard/focus.ts';
import { t } from './texts.ts';
import './introduction.css';

const SCREENS = [
  { name: 'direct', Icon: ArrowLeftRight },
  { name: 'awake', Icon: Moon },
  { name: 'phone', Icon: Smartphone },
] as const;

const seen = pageFlag('rockpool-introduction-seen');

/** Part of the first screen of a new account, so that it is in nobody's way. */
export function FirstIntroduction() {
  const [isSeen, setIsSeen] = useState(seen.isSet);
  if (isSeen) return null;
  const end = () => {
    seen.set(true);
    setIsSeen(true);
    focusPane('conversation');
  };
  return (
    <section className="introduction-card" aria-label={t('title')}>
      <Screens onEnd={end} />
    </section>
  );
}

export function IntroductionDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <Screens onEnd={onClose} />
    </Dialog>
  );
}

function Screens({ onEnd }: { readonly onEnd: () => void }) {
  const canAdd = useView().me?.temporaryUntilMs === undefined;
  const screens = SCREENS.filter(({ name }) => canAdd || name !== 'phone');
  const [at, setAt] = useState(0);
  const heading = useRef<HTMLHeadingElement>(null);
  const { name, Icon } = screens[at] ?? SCREENS[0];
  const isLast = at === screens.length - 1;
  const show = (index: number) => {
    flushSync(() => setAt(index));
    heading.current?.focus();
  };
  return (
    <div className="introduction">
      <div key={name} className="introduction-screen">
        <div className="introduction-head">
          <Icon aria-hidden="true" />
          <div>
            <p className="soft small">{t('place', { at: at + 1, count: screens.length })}</p>
            <h2 ref={heading} tabIndex={-1} data-first>
              {t(`${name}.title`)}
            </h2>
          </div>
        </div>
        <p>{t(`${name}.text`)}</p>
        {name === 'phone' && (
          <>
            <PhoneAddress />
            <p>{t('phone.then')}</p>
          </>
        )}
      </div>
      <div className="dialog-actions">
        <Button look="quiet" onClick={onEnd}>
          {t(isLast ? 'done' : 'skip')}
        </Button>
        {at > 0 && (
          <Button look="quiet" onClick={() => show(at - 1)}>
            {t('back')}
          </Button>
        )}
        {!isLast && <Button onClick={() => show(at + 1)}>{t('next')}</Button>}
        {name === 'phone' && (
          <Button onClick={() => openDialog('add-device')}>{t('addPhone')}</Button>
        )}
      </div>
    </div>
  );
}
