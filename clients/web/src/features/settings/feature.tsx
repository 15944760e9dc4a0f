// The screen that leads to everything a person can set. Other features fill it.

import { SETTINGS_DIALOG } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { SettingsScreen } from './settings-screen.tsx';

export const settings: Feature = {
  dialogs: { [SETTINGS_DIALOG]: SettingsScreen },
};
