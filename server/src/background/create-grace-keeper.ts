// Starts and ends the grace period, the time after a restore in which clients return lost chain entries, for every Raft
// group that this node leads. The period begins once the group has a leader. Afterwards each chain continues with one
// of the returned histories (branches). This node's clock only decides when to submit the commands; the Raft log's time
// decides whether they take effect, so two nodes that both believe they lead do no harm.

import { tipsOf } from '../directory/branch-rows.ts';
import { encodeCommand } from '../directory/commands.ts';
import { type CollectedChain, collectedChains, graceOf } from '../directory/grace-queries.ts';
import { type BackgroundCluster, slotsOfGroups } from './background-cluster.ts';
import { type RepeatedTask, type RepeatOptions, repeatOnLeader } from './repeat-on-leader.ts';

const PAUSE_MS = 2_000;

export interface GraceKeeperOptions extends RepeatOptions {
  /** Returns the wall-clock time. */
  readonly nowMs: () => number;
}

export function createGraceKeeper(options: GraceKeeperOptions): RepeatedTask {
  const { cluster, nowMs } = options;
  const slots = slotsOfGroups(cluster);
  return repeatOnLeader(options, PAUSE_MS, async (group, isStopped) => {
    const slot = slots.get(group);
    const grace = slot === undefined ? undefined : await graceOf(cluster, group);
    if (slot === undefined || grace === undefined) return;
    if (grace.until === undefined) {
      await cluster.submit(slot, encodeCommand({ kind: 'beginGrace', grace: grace.id }));
    } else if (nowMs() >= grace.until) await settleChains(cluster, group, isStopped);
  });
}

async function settleChains(
  cluster: BackgroundCluster,
  group: number,
  isStopped: () => boolean,
): Promise<void> {
  for await (const chain of collectedChains(cluster, group)) {
    if (isStopped()) return;
    if (chain.branches.open === undefined)
      await cluster.submit(chain.ref[0], encodeSettleChain(chain));
  }
}

/**
 * Encodes the command that continues a chain with the branch whose last entry has the hash `tip`. Without `tip`, the
 * state machine chooses the branch.
 */
export function encodeSettleChain({ ref, branches }: CollectedChain, tip?: Uint8Array): Uint8Array {
  const { chain, links: chainEntries } = branches;
  return encodeCommand({
    kind: 'settleChain',
    chain,
    ref,
    links: chainEntries.map(({ hash }) => hash),
    tips: tip === undefined ? tipsOf(chainEntries) : [tip],
    ...(tip === undefined ? {} : { tip }),
  });
}
