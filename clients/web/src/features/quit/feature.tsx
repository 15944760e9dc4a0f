// The feature that quits the agent from its window. It is separate from the features for the window and for shared
// folders, because its dialog uses components of both.

import { Power } from 'lucide-react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { t } from '../window/window-banners.tsx';

const QuitDialog = dialogOnUse(async () => (await import('./quit-dialog.tsx')).QuitDialog);

const inWindow: Feature = {
  dialogs: { quit: QuitDialog },
  settings: [
    { dialog: 'quit', Icon: Power, label: () => t('quit.title'), hint: () => t('quit.hint') },
  ],
};

export const quit: Feature = isAgentWindow ? inWindow : {};
