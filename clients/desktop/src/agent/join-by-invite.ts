// What an agent does with the invite link that it was started with. The same command can be repeated after any failure.

import type { Rockpool } from '@rockpool/client-core';
import { toCleanLine } from '@rockpool/protocol';
import { AgentError } from '../platform/agent-errors.ts';
import { unwrap } from './request.ts';

export interface AgentInvite {
  readonly fragment: string;
  /** The name of the new account. */
  readonly name: string | undefined;
}

/** Makes an account, and joins the pool. The paper key is shown first, so that a stop cannot leave an account that nobody can open. */
export async function createInvitedAccount(
  rockpool: Rockpool,
  { name }: AgentInvite,
  showPaperKey: (text: string) => void,
): Promise<void> {
  const text = unwrap(await rockpool.createPaperKey());
  showPaperKey(text);
  unwrap(await rockpool.createPaperAccount(text, name));
}

/** Does nothing for a member. Under another name, a bot would write as whoever has used this directory before. */
export async function joinWithAccount(rockpool: Rockpool, invite: AgentInvite): Promise<void> {
  const name = rockpool.view().me?.name;
  if (invite.name !== undefined && toCleanLine(invite.name) !== name)
    throw new AgentError('AGENT_ACCOUNT_OTHER');
  unwrap(await rockpool.acceptInvite(invite.fragment));
}
