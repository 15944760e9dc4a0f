// Provides the React context that all messages of a pool share.

import type { Id, MemberView, PoolView } from '@rockpool/client-core';
import { createContext, useContext } from 'react';
import type { MessageAction } from '../feature.ts';
import type { Message } from '../rights.ts';

/** The context value keeps its identity when new messages arrive, so that existing rows are not rendered again. */
export interface MessageContextValue {
  readonly poolId: Id;
  readonly me: Pick<MemberView, 'userId' | 'name'>;
  readonly sharesSeen: boolean;
  readonly members: readonly MemberView[];
  readonly ignored: PoolView['ignored'];
  allowed(entry: Message): readonly MessageAction[];
  /**
   * Closes the open popup and runs an action, given as a function or by name. If the action has a popup, that popup
   * opens beside `opener`.
   */
  run(action: string | MessageAction['run'], entry: Message, opener?: Element): void;
}

export const MessageContext = createContext<MessageContextValue | undefined>(undefined);

export function useMessageContext(): MessageContextValue {
  const value = useContext(MessageContext);
  if (value === undefined) throw new Error('a message was rendered outside of MessageContext');
  return value;
}
