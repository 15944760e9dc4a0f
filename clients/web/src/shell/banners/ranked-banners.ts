// Ranks all banners. The page shows only the highest-ranking banner, because several would distract from the messages.

import type { ReactNode } from 'react';

/**
 * Maps each topic to the pane that shows its banner, from the highest rank to the lowest. `page` means whichever pane
 * is on the screen.
 */
export const BANNER_PANES = {
  // The engine's short notices rank first, because they disappear after a few seconds.
  notice: 'page',
  // These banners concern security: somebody may be locked out, or a stranger may be reading.
  refused: 'page',
  paperKeyUsed: 'page',
  alarm: 'conversation',
  leftOpen: 'page',
  copied: 'page',
  chatOpened: 'conversation',
  unconfirmed: 'conversation',
  // These banners warn that a message or file might not arrive.
  deviceFull: 'page',
  folderQuestion: 'page',
  filesMove: 'conversation',
  filesMoveInList: 'list',
  deliveryTrouble: 'conversation',
  deliveryOffer: 'conversation',
  onlyHere: 'conversation',
  onlyHereInList: 'list',
  storageFull: 'list',
  folderChanges: 'conversation',
  // These banners suggest an action to the person.
  servers: 'page',
  borrowed: 'page',
  update: 'page',
  saved: 'page',
  newDevice: 'page',
  reported: 'conversation',
  staleLink: 'conversation',
  deletedMember: 'conversation',
  secondOwner: 'conversation',
  added: 'conversation',
  timeLimit: 'conversation',
  notifications: 'conversation',
  forgetful: 'page',
  newFolder: 'conversation',
  // These banners only explain something.
  waitsForKey: 'conversation',
  backup: 'conversation',
  historyMissing: 'conversation',
  entriesMissing: 'conversation',
  namesake: 'conversation',
  unheard: 'conversation',
  // These banners offer something that is also available in Settings.
  restoreOffer: 'list',
  lostDevice: 'list',
  notificationsInList: 'list',
  secondWay: 'list',
  install: 'list',
  introduction: 'list',
} as const;

export type BannerTopic = keyof typeof BANNER_PANES;

const TOPICS = Object.keys(BANNER_PANES);

export interface PoolBanner {
  readonly topic: BannerTopic;
  readonly content: ReactNode;
}

export function firstBanner<Banner extends { readonly topic: BannerTopic }>(
  banners: readonly (Banner | undefined)[],
): Banner | undefined {
  return TOPICS.map((topic) => banners.find((banner) => banner?.topic === topic)).find(Boolean);
}
