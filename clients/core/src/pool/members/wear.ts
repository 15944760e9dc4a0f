// Chains and the list of logs never shrink, and each renewal of keys adds to them. So time alone fills a pool and an account, and
// whoever can act must hear of that while they still can.

import {
  CHAIN_BYTES_MAX,
  CHAIN_LINKS_MAX,
  CHAIN_RESERVED_BYTES,
  CHAIN_RESERVED_LINKS,
  EVIDENCE_BYTES_MAX,
} from '@rockpool/protocol';
import { type Text, worded } from '../../base/text/wording.ts';
import { RECORD_LOGS_MAX } from '../../records/limits.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import type { Alarm } from '../../view/pool.ts';
import { WORN_SHARE } from '../limits.ts';
import { say } from '../texts.ts';
import type { Members } from './members.ts';

interface RoomToCheck {
  readonly members: Members;
  readonly logs: PoolLogs;
  readonly isOwner: boolean;
}

/** [DIR-8] A pool that knows nothing of a person yet needs their whole chain in one command. */
export function accountWarning({ chainBytes }: { readonly chainBytes: number }): Text | undefined {
  return chainBytes < WORN_SHARE * EVIDENCE_BYTES_MAX ? undefined : say('accountWorn');
}

/** "My devices" has the size of the person's own chain, and so shows the warning about that. */
export function wearAlarm(room: RoomToCheck): Alarm | undefined {
  const { state, isOwn } = room.members;
  const message = isOwn ? accountWarning(state) : room.isOwner ? poolWarning(room) : undefined;
  return message && { level: 'check', ...worded({ message }) };
}

function poolWarning({ members, logs }: RoomToCheck): Text | undefined {
  const used = Math.max(
    members.state.seq / (CHAIN_LINKS_MAX - CHAIN_RESERVED_LINKS),
    members.state.chainBytes / (CHAIN_BYTES_MAX - CHAIN_RESERVED_BYTES),
    [...logs.logs()].length / RECORD_LOGS_MAX,
  );
  return used < WORN_SHARE ? undefined : say('poolWorn');
}
