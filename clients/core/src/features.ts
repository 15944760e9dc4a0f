// Lists all of the engine's features, and says when the code of each is loaded. To add one, see
// docs/internals/adding-a-feature.md. The order matters: features get events in this order, and a feature that adds
// data such as reactions or pins to a message sees what the features before it have added.

import { first, onUse, withAccount } from './engine/feature.ts';
import { account } from './features/account/api.ts';
import { admin } from './features/admin/api.ts';
import { alwaysOn } from './features/always-on/api.ts';
import { apps } from './features/apps/api.ts';
import { archive } from './features/archive/api.ts';
import { backup } from './features/backup/api.ts';
import { board } from './features/board/api.ts';
import { broadcasts } from './features/broadcasts/api.ts';
import { calls } from './features/calls/api.ts';
import { chats } from './features/chats/api.ts';
import { doctor } from './features/doctor/api.ts';
import { events } from './features/events/api.ts';
import { fileLinks } from './features/file-links/api.ts';
import { files } from './features/files/api.ts';
import { forwarding } from './features/forwarding/api.ts';
import { handOver } from './features/hand-over/api.ts';
import { lateChanges } from './features/late-changes/api.ts';
import { mailbox } from './features/mailbox/api.ts';
import { messages } from './features/messages/api.ts';
import { moderation } from './features/moderation/api.ts';
import { notifications } from './features/notifications/api.ts';
import { ownDevices } from './features/own-devices/api.ts';
import { pins } from './features/pins/api.ts';
import { polls } from './features/polls/api.ts';
import { poolList } from './features/pool-list/api.ts';
import { pools } from './features/pools/api.ts';
import { profiles } from './features/profiles/api.ts';
import { programTopics } from './features/program-topics/api.ts';
import { reactions } from './features/reactions/api.ts';
import { receipts } from './features/receipts/api.ts';
import { recovery } from './features/recovery/api.ts';
import { relaying } from './features/relaying/api.ts';
import { restore } from './features/restore/api.ts';
import { ringing } from './features/ringing/api.ts';
import { search } from './features/search/api.ts';
import { sharedFolders } from './features/shared-folders/api.ts';
import { signIn } from './features/sign-in/api.ts';
import { start as startSignIn } from './features/sign-in/sign-in.ts';
import { typing } from './features/typing/api.ts';
import { welcome } from './features/welcome/api.ts';
import { whispers } from './features/whispers/api.ts';

export const FEATURES = [
  first(signIn, startSignIn),
  withAccount(pools, () => import('./features/pools/pools.ts')),
  withAccount(messages, () => import('./features/messages/messages.ts')),
  withAccount(reactions, () => import('./features/reactions/reactions.ts')),
  withAccount(pins, () => import('./features/pins/pins.ts')),
  withAccount(receipts, () => import('./features/receipts/receipts.ts')),
  withAccount(polls, () => import('./features/polls/polls.ts')),
  withAccount(events, () => import('./features/events/events.ts')),
  withAccount(whispers, () => import('./features/whispers/whispers.ts')),
  withAccount(lateChanges, () => import('./features/late-changes/late-changes.ts')),
  withAccount(profiles, () => import('./features/profiles/profiles.ts')),
  withAccount(moderation, () => import('./features/moderation/moderation.ts')),
  withAccount(files, () => import('./features/files/files.ts')),
  withAccount(fileLinks, () => import('./features/file-links/file-links.ts')),
  withAccount(forwarding, () => import('./features/forwarding/forwarding.ts')),
  withAccount(typing, () => import('./features/typing/typing.ts')),
  withAccount(poolList, () => import('./features/pool-list/pool-list.ts')),
  withAccount(restore, () => import('./features/restore/restore.ts')),
  withAccount(ownDevices, () => import('./features/own-devices/own-devices.ts')),
  withAccount(notifications, () => import('./features/notifications/notifications.ts')),
  withAccount(mailbox, () => import('./features/mailbox/mailbox.ts')),
  withAccount(backup, () => import('./features/backup/backup.ts')),
  withAccount(chats, () => import('./features/chats/chats.ts')),
  withAccount(welcome, () => import('./features/welcome/welcome.ts')),
  withAccount(alwaysOn, () => import('./features/always-on/always-on.ts')),
  withAccount(board, () => import('./features/board/board.ts')),
  withAccount(broadcasts, () => import('./features/broadcasts/broadcasts.ts')),
  withAccount(calls, () => import('./features/calls/calls.ts')),
  withAccount(ringing, () => import('./features/ringing/ringing.ts')),
  withAccount(programTopics, () => import('./features/program-topics/program-topics.ts')),
  withAccount(sharedFolders, () => import('./features/shared-folders/shared-folders.ts')),
  withAccount(apps, () => import('./features/apps/apps.ts')),
  withAccount(admin, () => import('./features/admin/admin.ts')),
  onUse(account, () => import('./features/account/account.ts')),
  onUse(recovery, () => import('./features/recovery/recovery.ts')),
  onUse(relaying, () => import('./features/relaying/relaying.ts')),
  onUse(search, () => import('./features/search/search.ts')),
  onUse(archive, () => import('./features/archive/archive.ts')),
  onUse(handOver, () => import('./features/hand-over/hand-over.ts')),
  onUse(doctor, () => import('./features/doctor/doctor.ts')),
] as const;
