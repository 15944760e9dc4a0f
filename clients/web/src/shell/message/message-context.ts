import type { Id, MemberView, PoolView } from '@rockpool/client-core';
import { createContext, useContext } from 'react';
import type { Message, MessageAction } from './allowed-actions.ts';

/** What all messages of a pool need. It stays the same object while messages arrive, so that rows are not rendered again. */
export interface MessageContextValue {
  readonly poolId: Id;
  readonly me: Pick<MemberView, 'userId' | 'name'>;
  readonly sharesSeen: boolean;
  readonly members: readonly MemberView[];
  readonly ignored: PoolView['ignored'];
  allowed(entry: Message): readonly MessageAction[];
  /** A menu or picker opens beside `opener`. */
  run(action: MessageAction | 'menu' | 'seen', entry: Message, opener?: Element): void;
  /** Adds this person's reaction, or removes it if it is there. */
  toggleReaction(entry: Message, emoji: string): void;
}

export const MessageContext = createContext<MessageContextValue | undefined>(undefined);

export function useMessageContext(): MessageContextValue {
  const value = useContext(MessageContext);
  if (value === undefined) throw new Error('a message was rendered outside of MessageContext');
  return value;
}
