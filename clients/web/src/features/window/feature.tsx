// The feature that is active when the page runs as the window of an agent.

import { Gauge, Wifi } from 'lucide-react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { SavedBar } from './saved-banner.tsx';
import { t, WindowBanner } from './window-banners.tsx';

const LimitsDialog = dialogOnUse(async () => (await import('./limits-dialog.tsx')).LimitsDialog);
const NearbyDialog = dialogOnUse(async () => (await import('./nearby-dialog.tsx')).NearbyDialog);

export const inWindow: Feature = {
  railFoot: [WindowBanner],
  pageBars: [SavedBar],
  dialogs: {
    limits: LimitsDialog,
    computers: NearbyDialog,
  },
  settings: [
    { dialog: 'computers', Icon: Wifi, label: () => t('nearby'), hint: () => t('nearbyHint') },
    { dialog: 'limits', Icon: Gauge, label: () => t('limits'), hint: () => t('limitsHint') },
  ],
};

export const window: Feature = isAgentWindow ? inWindow : {};
