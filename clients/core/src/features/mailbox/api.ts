// Declares the mailbox, which delivers messages between devices that are never online together, through a server that
// stores only ciphertext.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { forPrograms, inPool } from '../../engine/feature.ts';
import { flag } from '../../engine/input.ts';
import type { Id } from '../../view/entries.ts';
import type { MailboxOffer } from '../../view/mailbox.ts';

declare module '../../view/account.ts' {
  interface Me {
    /** The field is omitted if these servers are not known to have a mailbox, and on a borrowed computer. */
    readonly mailbox?: MailboxOffer;
  }
}

export const mailbox = {
  name: 'mailbox',
  actions: {
    /**
     * Lets an owner switch the mailbox on or off, also in the pool "My devices". Switching it off deletes what is
     * waiting there.
     */
    setMailbox: forPrograms([flag], inPool<(poolId: Id, isOn: boolean) => AsyncActionResult>()),
  },
} as const;
