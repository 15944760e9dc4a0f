// Sound and pictures from one member to many.

import { inPool } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { BroadcastBars, broadcastChoice, OwnBroadcastBar } from './broadcast-bars.tsx';
import { BroadcastPanels } from './broadcast-panels.tsx';

const BroadcastDialog = dialogOnUse(
  async () => (await import('./broadcast-dialog.tsx')).BroadcastDialog,
);

export const broadcasts: Feature = {
  dialogs: { broadcast: inPool(BroadcastDialog) },
  panels: [BroadcastPanels],
  liveChoices: [broadcastChoice],
  poolBars: [OwnBroadcastBar, BroadcastBars],
};
