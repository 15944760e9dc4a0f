// Describes the state of a pool's mailbox, as programs get it in JSON lines and from the library.

import type { Named } from '../../agent/pool-events.ts';
import type { Choice } from '../../library/api.ts';

export interface MailboxState {
  readonly pool: Named;
  /** True if an owner has turned the mailbox on. */
  readonly isOn: boolean;
  /**
   * The server's limit and usage, omitted if the servers have no mailbox. Files larger than `fileBytesMax` are only
   * sent directly between devices.
   */
  readonly server?: { readonly fileBytesMax: number; readonly usedPercent: number };
  readonly trouble?: 'down' | 'full' | 'emptied' | 'faulty';
  /** Set if the mailbox has messages that this device cannot decrypt until another device of the pool has been online. */
  readonly waitsForKey?: true;
}

declare module '../../agent/pool-events.ts' {
  interface MessageFacts {
    /** The delivery status of a message that you wrote. `delivered` means that at least one recipient has the whole message. */
    readonly delivery?: 'here' | 'left' | 'delivered' | 'seen';
  }
}

declare module '../../library/api.ts' {
  interface Agent {
    /** Returns the state of the pool's mailbox. An owner turns the mailbox on or off with `setMailbox`. */
    mailbox(pool: Choice): Promise<MailboxState>;
  }
}
