// Lists the desktop client's features. `rockpool help` prints their commands, and the agent starts their services, in
// the order of this list.

import type { Subcommand } from '@rockpool/cli';
import type { AgentFeature } from './agent/running-features.ts';
import * as apps from './features/apps/index.ts';
import * as archive from './features/archive/index.ts';
import * as backup from './features/backup/index.ts';
import * as broadcasts from './features/broadcasts/index.ts';
import * as doctor from './features/doctor/index.ts';
import * as events from './features/events/index.ts';
import * as files from './features/files/index.ts';
import * as getApp from './features/get-app/index.ts';
import * as limits from './features/limits/index.ts';
import * as mailbox from './features/mailbox/index.ts';
import * as messages from './features/messages/index.ts';
import * as movingIn from './features/moving-in/index.ts';
import * as nearby from './features/nearby/index.ts';
import * as ownDevices from './features/own-devices/index.ts';
import * as paidAccess from './features/paid-access/index.ts';
import * as polls from './features/polls/index.ts';
import * as pools from './features/pools/index.ts';
import * as relaying from './features/relaying/index.ts';
import * as sharedFolders from './features/shared-folders/index.ts';
import * as tray from './features/tray/index.ts';
import * as window from './features/window/index.ts';
import type { LibraryFeature } from './library/connections.ts';

/** The exports of a feature's index.ts. That file imports only types, because every command loads it. */
export interface Feature extends AgentFeature, LibraryFeature {
  /**
   * The keys are command names. Each loader receives all features, because a command that shows messages needs the
   * events of every feature.
   */
  readonly commands?: Readonly<Record<string, (all: readonly Feature[]) => Promise<Subcommand>>>;
}

export const FEATURES: readonly Feature[] = [
  window,
  ownDevices,
  pools,
  paidAccess,
  messages,
  events,
  polls,
  files,
  mailbox,
  backup,
  apps,
  nearby,
  limits,
  sharedFolders,
  archive,
  movingIn,
  broadcasts,
  relaying,
  doctor,
  getApp,
  tray,
];
