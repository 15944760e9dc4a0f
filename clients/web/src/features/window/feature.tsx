// The page as the window of an agent.

import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import type { Feature } from '../../shell/feature.ts';
import { WindowNote } from './window-notes.tsx';

export const window: Feature = {
  railFoot: isAgentWindow ? [WindowNote] : [],
};
