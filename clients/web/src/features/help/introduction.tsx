// The three places that show or offer the introduction: the first screen, a banner and a dialog.

import { Compass, X } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/introduction.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { pageFlag } from '../../platform/page-flag.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { focusPane } from '../../shell/focus.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Screens } from './introduction-screens.tsx';
import './introduction.css';

const t = texts('introduction', english);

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
      <Screens variant="plain" onEnd={end} />
    </section>
  );
}

/**
 * Offers the introduction to people who arrive by an invite link, and so never see the screen of an account without
 * pools. Once the offer has been shown, later page loads do not repeat it.
 */
export function IntroductionOffer() {
  const [isSeen, setIsSeen] = useState(seen.isSet);
  if (isSeen) return null;
  const end = (next: () => void) => {
    setIsSeen(true);
    next();
  };
  return (
    <Banner topic="introduction" onShown={() => seen.set(true)}>
      <div className="introduction-offer">
        <Button
          variant="quiet"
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
    </Banner>
  );
}

export function IntroductionDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <Screens variant="primary" onEnd={onClose} />
    </Dialog>
  );
}
