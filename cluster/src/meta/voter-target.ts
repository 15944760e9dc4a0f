// How many voters every group should have, [STO-27]: key rest 0x11, payload u8. Command: kind u8 (0x11) | voters u8.
// It is stored because places are not: a leader that has not heard of two nodes must not take their votes.

import type { KeyValue, Operation } from '@rockpool/storage';
import { NodeError } from '../node-error.ts';
import { CLUSTER_ROW, clusterRowKey } from './meta-records.ts';

const SET_TARGET = 0x11;
/** The command that stores the target came with this cluster version. Entries of lower versions must replay without it. */
export const VOTER_TARGET_CLUSTER_VERSION = 3;

export type VoterTarget = 3 | 5;

export function encodeVoterTarget(target: VoterTarget): Uint8Array {
  return Uint8Array.of(SET_TARGET, target);
}

/** undefined if the command is malformed or of another kind. */
export function decodeVoterTarget(body: Uint8Array): VoterTarget | undefined {
  return body[0] === SET_TARGET ? targetOf(body.subarray(1)) : undefined;
}

export function voterTargetRow(target: VoterTarget): Operation {
  return { key: clusterRowKey(CLUSTER_ROW.voterTarget), payload: Uint8Array.of(target) };
}

/** `rows` are the cluster's own rows. Throws NodeError. */
export function readVoterTarget(rows: readonly KeyValue[]): VoterTarget | undefined {
  const payload = rows.find(([key]) => key[0] === CLUSTER_ROW.voterTarget)?.[1];
  if (payload === undefined) return undefined;
  const target = targetOf(payload);
  if (target === undefined) throw new NodeError('STORE_HOLE', 'The number of voters is damaged.');
  return target;
}

function targetOf(bytes: Uint8Array): VoterTarget | undefined {
  const [voters] = bytes;
  return bytes.length === 1 && (voters === 3 || voters === 5) ? voters : undefined;
}
