// Shared folders. The agent's window has their screens; a browser only says that they exist.

import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import type { Feature, PoolProps } from '../../shell/feature.ts';
import * as inBrowser from './in-browser.tsx';
import * as inWindow from './in-window.tsx';

const Section = isAgentWindow ? inWindow.Section : inBrowser.Section;
const InDetails = ({ pool }: PoolProps) =>
  (isAgentWindow || pool.sharedFolders) && <Section pool={pool} />;

export const sharedFolders: Feature = {
  dialogs: { 'shared-folders': isAgentWindow ? inWindow.FoldersDialog : inBrowser.FoldersDialog },
  pageBars: isAgentWindow ? [inWindow.QuestionBars] : [],
  railFoot: isAgentWindow ? [inWindow.RailButton] : [],
  detailControls: [InDetails],
  ownDetailSections: [InDetails],
};
