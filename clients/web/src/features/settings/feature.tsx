// The feature for the settings screen, whose rows other features supply.

import { SETTINGS_DIALOG } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { SettingsScreen } from './settings-screen.tsx';

export const settings: Feature = {
  dialogs: { [SETTINGS_DIALOG]: SettingsScreen },
};
