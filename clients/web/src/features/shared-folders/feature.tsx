// The feature for shared folders. The agent's window shows the folders of its computer, and a browser accesses them as
// an on-demand device.

import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import type { Feature, PoolProps } from '../../shell/feature.ts';
import * as inBrowser from './in-browser.tsx';
import * as inWindow from './in-window.tsx';
import { useOnDemandBanner } from './on-demand-banner.tsx';
import { PostedFile, postedFileOf } from './posted-file.tsx';

const Section = isAgentWindow ? inWindow.Section : inBrowser.Section;
// In a browser, "My devices" shows the section only if it has folders or a backup. Its details have no backup setting,
// so saying that a folder needs a backup would not help.
const InOwnDetails = ({ pool }: PoolProps) =>
  (isAgentWindow || pool.onDemandFolders || pool.backup?.isOn) && <Section pool={pool} />;

export const sharedFolders: Feature = {
  dialogs: { 'shared-folders': isAgentWindow ? inWindow.FoldersDialog : inBrowser.FoldersDialog },
  pageBars: isAgentWindow ? [inWindow.QuestionBars] : [],
  railFoot: isAgentWindow ? [inWindow.RailButton] : [],
  poolBanners: [useOnDemandBanner],
  messageBodies: [{ takes: (entry) => postedFileOf(entry) !== undefined, Body: PostedFile }],
  messageTraits: [
    (entry) => {
      const posted = postedFileOf(entry);
      return posted && { words: `📄 ${posted.name}` };
    },
  ],
  detailControls: [Section],
  ownDetailSections: [InOwnDetails],
};
