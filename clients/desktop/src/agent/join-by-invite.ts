// What an agent does with the invite link that it was started with. The same command can be repeated after any failure.

import type { Rockpool } from '@rockpool/client-core';
import { AgentError } from '../platform/agent-errors.ts';
import { unwrap } from './request.ts';

export interface AgentInvite {
  readonly fragment: string;
  /** The name of the new account, as a clean line that is not empty. */
  readonly name: string | undefined;
  /** Set for the first administrator's link, which leads into no pool. */
  readonly firstAdmin?: { readonly hasTerminal: boolean };
}

/** Makes an account, and joins the pool. The paper key is shown first, so that a stop cannot leave an account that nobody can open. */
export async function createInvitedAccount(
  rockpool: Rockpool,
  { name, firstAdmin }: AgentInvite,
  showPaperKey: (text: string) => void,
): Promise<void> {
  if (firstAdmin?.hasTerminal === false) throw new AgentError('AGENT_ADMIN_NEEDS_TERMINAL');
  const text = unwrap(await rockpool.createPaperKey());
  // That has finished the account of an earlier start, whose paper key stays.
  if (rockpool.view().me !== undefined) return;
  showPaperKey(text);
  unwrap(await rockpool.createPaperAccount(text, name));
}

/** Resolves to a warning if the agent has not joined. It never stops the agent, because a service may keep the link for years. */
export async function joinWithAccount(
  rockpool: Rockpool,
  { fragment, name, firstAdmin }: AgentInvite,
  isAccountNew: boolean,
): Promise<string | undefined> {
  if (firstAdmin !== undefined)
    return isAccountNew
      ? undefined
      : 'The link was not used, because this directory has an account already. For a new account, give --data another directory.';
  // Under another name, a bot would write as whoever has used this directory before.
  if (name !== undefined && name !== rockpool.view().me?.name)
    return 'The invite link was not used, because this directory has an account with another name. For a new account, give --data another directory.';
  const joined = await rockpool.acceptInvite(fragment);
  return joined.ok ? undefined : `The invite link was not used. ${joined.error.message}`;
}
