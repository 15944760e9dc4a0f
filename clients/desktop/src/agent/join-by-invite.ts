// Uses the invite link that the agent was started with. The same command can be repeated after any failure.

import type { Rockpool } from '@rockpool/client-core';
import { AgentError } from '../platform/agent-errors.ts';
import { unwrap } from './request.ts';

export interface AgentInvite {
  readonly fragment: string;
  /** The name of the new account. If given, it is a non-empty single line that has been cleaned with `toCleanLine`. */
  readonly name: string | undefined;
  /** Set if the link is the first administrator's, which does not invite to a pool. */
  readonly firstAdmin?: { readonly hasTerminal: boolean };
}

/**
 * Creates an account and joins the pool. The paper key is shown first, so that an interruption cannot leave an account
 * that nobody can sign in to.
 */
export async function createInvitedAccount(
  rockpool: Rockpool,
  { name, firstAdmin }: AgentInvite,
  showPaperKey: (text: string) => void,
): Promise<void> {
  if (firstAdmin?.hasTerminal === false) throw new AgentError('AGENT_ADMIN_NEEDS_TERMINAL');
  const text = unwrap(await rockpool.createPaperKey());
  // If an account exists at this point, `createPaperKey` has finished creating the account of an earlier start, whose
  // paper key remains valid.
  if (rockpool.view().me !== undefined) return;
  showPaperKey(text);
  unwrap(await rockpool.createPaperAccount(text, name));
}

/**
 * Resolves to a warning if the agent has not joined. A failure never stops the agent, because a system service may keep
 * passing the same link for years.
 */
export async function joinWithAccount(
  rockpool: Rockpool,
  { fragment, name, firstAdmin }: AgentInvite,
  isAccountNew: boolean,
): Promise<string | undefined> {
  if (firstAdmin !== undefined)
    return isAccountNew
      ? undefined
      : 'The link was not used, because this directory has an account already. For a new account, give --data another directory.';
  // The names must match, because otherwise a bot would write as whoever used this directory before.
  if (name !== undefined && name !== rockpool.view().me?.name)
    return 'The invite link was not used, because this directory has an account with another name. For a new account, give --data another directory.';
  const joined = await rockpool.acceptInvite(fragment);
  return joined.ok ? undefined : `The invite link was not used. ${joined.error.message}`;
}
