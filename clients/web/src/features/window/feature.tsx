// The page as the window of an agent.

import { Gauge, Wifi } from 'lucide-react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse, partOnUse } from '../../ui/on-use.tsx';
import { t, WindowNote } from './window-notes.tsx';

/** This is a function so that only the agent's window preloads these parts, and the web client does not. */
export const inWindow = (): Feature => ({
  railFoot: [WindowNote],
  pageBars: [partOnUse(async () => (await import('./saved-note.tsx')).SavedBar)],
  dialogs: {
    limits: dialogOnUse(async () => (await import('./limits-dialog.tsx')).LimitsDialog),
    computers: dialogOnUse(async () => (await import('./nearby-dialog.tsx')).NearbyDialog),
  },
  settings: [
    { dialog: 'computers', Icon: Wifi, label: () => t('nearby'), hint: () => t('nearbyHint') },
    { dialog: 'limits', Icon: Gauge, label: () => t('limits'), hint: () => t('limitsHint') },
  ],
});

export const window: Feature = isAgentWindow ? inWindow() : {};
