// Builds the command that opens the grace period: the time after a restore in which clients return lost chain entries.

import { randomBytes } from 'node:crypto';
import type { RecoveryOpening } from '@rockpool/cluster';
import { encodeCommand } from '../directory/commands.ts';
import { convertToOffers } from '../directory/convert-to-offers.ts';

/** The returned command becomes the first entry in the Raft log of every restored shard. */
export function graceOpening(graceMs: number): { readonly opening?: RecoveryOpening } {
  if (graceMs === 0) return {};
  const grace = new Uint8Array(randomBytes(16));
  const command = encodeCommand({ kind: 'openGrace', grace, lengthMs: graceMs });
  // The command is the same in every cluster version, so it uses rule version 1.
  return { opening: { command, ruleVersion: 1, reconsider: convertToOffers } };
}
