// The screen that leads to everything a person can set. Other features fill it.

import { SETTINGS_DIALOG } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';

const SettingsScreen = dialogOnUse(
  async () => (await import('./settings-screen.tsx')).SettingsScreen,
);

export const settings: Feature = {
  dialogs: { [SETTINGS_DIALOG]: SettingsScreen },
};
