// Shared folders. The agent's window shows those of its computer, and a browser uses them as a guest.

import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import type { Feature, PoolProps } from '../../shell/feature.ts';
import * as inBrowser from './in-browser.tsx';
import * as inWindow from './in-window.tsx';
import { useOnDemandBanner } from './on-demand-banner.tsx';
import { PostedFile, postedFileOf } from './posted-file.tsx';

const Section = isAgentWindow ? inWindow.Section : inBrowser.Section;
// "My devices" has no choice of a backup beside it, so there is no point in saying that a folder needs one.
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
