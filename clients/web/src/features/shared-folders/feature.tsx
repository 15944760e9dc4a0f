// Shared folders. The agent's window has their screens; a browser only says that they exist.

import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { LoadedOnUse } from '../../platform/loaded-on-use.ts';
import type { Feature, PoolProps } from '../../shell/feature.ts';
import { dialogOnUse, onUse } from '../../ui/on-use.tsx';

const load = () => (isAgentWindow ? import('./in-window.tsx') : import('./in-browser.tsx'));

const Section = onUse(new LoadedOnUse(async () => (await load()).Section), () => null);
const InDetails = ({ pool }: PoolProps) =>
  (isAgentWindow || pool.sharedFolders) && <Section pool={pool} />;

const inWindow = (name: 'QuestionBars' | 'RailButton') =>
  isAgentWindow
    ? [
        onUse<object>(
          new LoadedOnUse(async () => (await import('./in-window.tsx'))[name]),
          () => null,
        ),
      ]
    : [];

export const sharedFolders: Feature = {
  dialogs: { 'shared-folders': dialogOnUse(async () => (await load()).FoldersDialog) },
  pageBars: inWindow('QuestionBars'),
  railFoot: inWindow('RailButton'),
  detailControls: [InDetails],
  ownDetailSections: [InDetails],
};
