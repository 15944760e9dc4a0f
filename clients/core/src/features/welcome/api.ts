// What a newcomer finds in the mailbox before any member has come by (docs/internals/protocol/welcome.md).

import type { Id } from '../../view/entries.ts';

declare module '../../view/pool.ts' {
  interface PoolView {
    /** For owners: the open invites for several people whose welcomes get nothing new. Omitted if there are none. */
    readonly staleInviteIds?: readonly Id[];
  }
}

export const welcome = { name: 'welcome', actions: {} } as const;
