// The list of all features of the web client. Each slot of the page shows the features' plugins in this order.

import { account } from './features/account/feature.tsx';
import { admin } from './features/admin/feature.tsx';
import { alwaysOn } from './features/always-on/feature.tsx';
import { apps } from './features/apps/feature.tsx';
import { backup } from './features/backup/feature.tsx';
import { board } from './features/board/feature.tsx';
import { broadcasts } from './features/broadcasts/feature.tsx';
import { calls } from './features/calls/feature.tsx';
import { chats } from './features/chats/feature.tsx';
import { doctor } from './features/doctor/feature.tsx';
import { events } from './features/events/feature.tsx';
import { fileLinks } from './features/file-links/feature.tsx';
import { files } from './features/files/feature.tsx';
import { forwarding } from './features/forwarding/feature.tsx';
import { getApp } from './features/get-app/feature.tsx';
import { handOver } from './features/hand-over/feature.tsx';
import { help } from './features/help/feature.tsx';
import { install } from './features/install/feature.tsx';
import { mailbox } from './features/mailbox/feature.tsx';
import { messages } from './features/messages/feature.tsx';
import { moderation } from './features/moderation/feature.tsx';
import { movingIn } from './features/moving-in/feature.tsx';
import { notifications } from './features/notifications/feature.tsx';
import { ownDevices } from './features/own-devices/feature.tsx';
import { pins } from './features/pins/feature.tsx';
import { places } from './features/places/feature.tsx';
import { polls } from './features/polls/feature.tsx';
import { poolList } from './features/pool-list/feature.tsx';
import { pools } from './features/pools/feature.tsx';
import { profiles } from './features/profiles/feature.tsx';
import { quit } from './features/quit/feature.tsx';
import { reactions } from './features/reactions/feature.tsx';
import { restore } from './features/restore/feature.tsx';
import { ringing } from './features/ringing/feature.tsx';
import { search } from './features/search/feature.tsx';
import { selecting } from './features/selecting/feature.tsx';
import { settings } from './features/settings/feature.tsx';
import { sharedFolders } from './features/shared-folders/feature.tsx';
import { storage } from './features/storage/feature.tsx';
import { typing } from './features/typing/feature.tsx';
import { window } from './features/window/feature.tsx';
import type { Feature } from './shell/feature.ts';

export const FEATURES: readonly Feature[] = [
  reactions,
  messages,
  forwarding,
  selecting,
  poolList,
  pools,
  chats,
  account,
  restore,
  fileLinks,
  ownDevices,
  search,
  moderation,
  calls,
  ringing,
  broadcasts,
  board,
  handOver,
  movingIn,
  files,
  sharedFolders,
  pins,
  help,
  notifications,
  storage,
  mailbox,
  backup,
  alwaysOn,
  apps,
  doctor,
  admin,
  install,
  getApp,
  window,
  quit,
  profiles,
  settings,
  places,
  // An event is a kind of poll, so `events` must come before `polls`.
  events,
  polls,
  typing,
];
