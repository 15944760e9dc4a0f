// The order of all notes, banners and offers. The page shows only the first, because several would outweigh what people have said.

import type { ReactNode } from 'react';

/** Each topic with the pane in which it stands. `page` is whichever pane is shown. */
export const BANNER_PANES = {
  // It is gone after some seconds.
  notice: 'page',
  // Security: somebody may be locked out, or a stranger may be reading.
  refused: 'page',
  paperKeyUsed: 'page',
  alarm: 'conversation',
  leftOpen: 'page',
  copied: 'page',
  chatOpened: 'conversation',
  unconfirmed: 'conversation',
  // Something might not arrive.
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
  // What the person can do.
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
  // What only explains.
  waitsForKey: 'conversation',
  backup: 'conversation',
  historyMissing: 'conversation',
  entriesMissing: 'conversation',
  namesake: 'conversation',
  unheard: 'conversation',
  // What Settings has too.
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
