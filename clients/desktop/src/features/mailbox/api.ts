// The mailbox as programs get it, in JSON lines and from the library.

import type { Named } from '../../agent/pool-events.ts';
import type { Choice } from '../../library/api.ts';

export interface MailboxState {
  readonly pool: Named;
  /** An owner has turned it on. */
  readonly isOn: boolean;
  /** Omitted if the servers have no mailbox. Larger files than `fileBytesMax` stay direct. */
  readonly server?: { readonly fileBytesMax: number; readonly usedPercent: number };
  readonly trouble?: 'down' | 'full' | 'emptied' | 'faulty';
  /** Something waits there that this device cannot open until another device of the pool has come by. */
  readonly waitsForKey?: true;
}

declare module '../../agent/pool-events.ts' {
  interface MessageFacts {
    /** How far a message of the agent's person has come. `delivered`: at least one recipient has all of it. */
    readonly delivery?: 'here' | 'left' | 'delivered' | 'seen';
  }
}

declare module '../../library/api.ts' {
  interface Agent {
    /** The state of the pool's mailbox. An owner changes it with `setMailbox`. */
    mailbox(pool: Choice): Promise<MailboxState>;
  }
}
