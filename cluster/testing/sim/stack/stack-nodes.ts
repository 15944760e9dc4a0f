// The entries of the simulated machines in the cluster's list of nodes.

import type { MemberNode } from '../../../src/meta/meta-records.ts';

export const CLUSTER_ID = 'c1'.repeat(16);

/** Up to 15 nodes. */
export function nodeOf(at: number): MemberNode {
  const name = String(at + 1);
  const digit = (at + 1).toString(16);
  const id = `0${digit}`.repeat(16);
  return {
    id,
    name,
    peerAddress: `10.0.0.${name}:1`,
    fingerprint: `f${digit}`.repeat(32),
    incarnation: `a${digit}`.repeat(16),
  };
}
