// The feature that quits the agent from its window. Its dialog imports from both `window/` and `shared-folders/`, so it
// is a feature of its own.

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
