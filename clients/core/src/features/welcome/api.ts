// Declares the API for welcomes. A welcome is what a new member finds in the mailbox before any other member has been
// online (docs/internals/protocol/welcome.md).

import type { Id } from '../../view/entries.ts';

declare module '../../view/pool.ts' {
  interface PoolView {
    /**
     * For owners, this lists the open multi-person invites whose welcomes are no longer updated. The field is omitted
     * if the list is empty.
     */
    readonly staleInviteIds?: readonly Id[];
  }
}

export const welcome = { name: 'welcome', actions: {} } as const;
