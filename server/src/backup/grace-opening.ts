import { randomBytes } from 'node:crypto';
import type { RecoveryOpening } from '@rockpool/cluster';
import { encodeCommand } from '../directory/commands.ts';
import { convertToOffers } from '../directory/convert-to-offers.ts';

/** The first command in the log of every shard: it opens the grace period. */
export function graceOpening(graceMs: number): { readonly opening?: RecoveryOpening } {
  if (graceMs === 0) return {};
  const grace = new Uint8Array(randomBytes(16));
  const command = encodeCommand({ kind: 'openGrace', grace, lengthMs: graceMs });
  // The command is the same on every level.
  return { opening: { command, ruleVersion: 1, reconsider: convertToOffers } };
}
