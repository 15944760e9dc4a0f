// The feature that provides the introduction and the list of keyboard shortcuts.

import { CircleHelp } from 'lucide-react';
import english from '../../../messages/en/help.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useView } from '../../platform/services.ts';
import { atEnd, type Feature } from '../../shell/feature.ts';
import { isFullDevice } from '../../shell/rights.ts';
import { HelpDialog } from './help-dialog.tsx';
import { FirstIntroduction, IntroductionDialog, IntroductionOffer } from './introduction.tsx';

const t = texts('help', english);

export const help: Feature = {
  dialogs: { help: HelpDialog, introduction: IntroductionDialog },
  withoutPools: [FirstIntroduction],
  railBanners: [OfferAfterInvite],
  settings: [
    atEnd({ dialog: 'help', Icon: CircleHelp, label: () => t('tool'), hint: () => t('toolHint') }),
  ],
};

function OfferAfterInvite() {
  const view = useView();
  return view.pools.length > 0 && isFullDevice(view) && <IntroductionOffer />;
}
