// The screens that the dialog of one shared folder can show.

import type { JoinedFolder } from './use-agent.tsx';

export type Screen =
  | { readonly name: 'overview' | 'conflicts' | 'problems' | 'ignoring' }
  | { readonly name: 'send' | 'giveUp' | 'leave' }
  | { readonly name: 'versions'; readonly path: string }
  | { readonly name: 'rewind'; readonly timeMs?: number };

export interface ScreenProps {
  readonly folder: JoinedFolder;
  readonly show: (screen: Screen) => void;
}

export const OVERVIEW: Screen = { name: 'overview' };
