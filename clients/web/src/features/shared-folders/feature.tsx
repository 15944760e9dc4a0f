// The feature for shared folders. The desktop app's window shows the folders that its computer syncs. A browser syncs
// none: it is an on-demand device, which fetches files only when they are needed.

import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import type { Feature, PoolProps } from '../../shell/feature.ts';
import * as inBrowser from './in-browser.tsx';
import * as inWindow from './in-window.tsx';
import { useOnDemandBanner } from './on-demand-banner.tsx';
import { PostedFile, postedFileOf } from './posted-file.tsx';

const Section = isAgentWindow ? inWindow.Section : inBrowser.Section;
// In a browser, "My devices" hides the section if it has neither folders nor a backup. The section would only say that
// a folder needs a backup, which cannot be turned on from that pane.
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
