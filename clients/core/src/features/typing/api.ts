// Declares the API of the typing indicator. docs/using/conversation.md describes how people see it.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { atOnce, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Lists the other members who are typing a message to the whole pool. The field is omitted if nobody is typing. */
    readonly typing?: readonly Id[];
  }
}

declare module '../../view/account.ts' {
  interface Me {
    /** This is set if the person has turned the typing indicator off. */
    readonly hidesTyping?: true;
  }
}

export const typing = {
  name: 'typing',
  actions: {
    /**
     * Reports that the person has changed or emptied the draft of a message to the whole pool. Do not call this for
     * whispers. The indicator ends by itself after a few seconds, and when a message is sent.
     */
    setTyping: atOnce<(poolId: Id, isTyping: boolean) => void>(),
    /**
     * Turns the typing indicator on or off, both sending and showing it, for all pools and devices of this person. The
     * indicator is on by default.
     */
    shareTyping: onDevice<(isShared: boolean) => AsyncActionResult>(),
  },
} as const;
