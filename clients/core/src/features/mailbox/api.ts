// Delivery between devices that are never online together, through a server that keeps only ciphertext.

import type { Acted } from '../../engine/feature.ts';
import { forPrograms, inPool } from '../../engine/feature.ts';
import { flag } from '../../engine/input.ts';
import type { Id } from '../../view/entries.ts';
import type { MailboxOffer } from '../../view/mailbox.ts';

declare module '../../view/account.ts' {
  interface Me {
    /** Omitted if these servers have no mailbox, as far as is known, and on a borrowed computer. */
    readonly mailbox?: MailboxOffer;
  }
}

export const mailbox = {
  name: 'mailbox',
  actions: {
    /** For owners, also in "My devices". Turning it off deletes what waits there. */
    setMailbox: forPrograms([flag], inPool<(poolId: Id, isOn: boolean) => Acted>()),
  },
} as const;
