// Stores the day on which an account was last used. This takes one Raft entry per day and account, whichever nodes the
// account's devices use.

import type { Ref } from '@rockpool/protocol';
import { DAY_MS } from '../directory/account-rows.ts';
import { type CommandContext, submitCommand } from './command-context.ts';

/** Rejects with ClusterError. */
export async function trackUse(context: CommandContext, user: Ref): Promise<void> {
  const { usedDay = 0 } = await context.view.account(user);
  if (usedDay >= Math.floor(context.nowMs() / DAY_MS)) return;
  await submitCommand(context, user[0], { kind: 'useAccount', user });
}
