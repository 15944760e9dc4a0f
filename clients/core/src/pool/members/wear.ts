// Warns owners when a pool approaches its lifetime limits. Chains and the list of logs never shrink, and each new
// device adds to them, so a pool fills up over the years. Owners must be warned while they can still act.

import {
  CHAIN_BYTES_MAX,
  CHAIN_ENTRIES_MAX,
  CHAIN_RESERVED_BYTES,
  CHAIN_RESERVED_ENTRIES,
} from '@rockpool/protocol';
import { type Text, worded } from '../../base/text/wording.ts';
import { RECORD_LOGS_MAX } from '../../records/limits.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import type { Alarm } from '../../view/pool.ts';
import { LIMIT_WARNING_SHARE } from '../limits.ts';
import { say } from '../texts.ts';
import type { Members } from './members.ts';

interface PoolToCheck {
  readonly members: Members;
  readonly logs: PoolLogs;
  readonly isOwner: boolean;
}

export function capacityAlarm(openPool: PoolToCheck): Alarm | undefined {
  const message = openPool.isOwner && !openPool.members.isOwn ? poolWarning(openPool) : undefined;
  return message && { level: 'check', ...worded({ message }) };
}

function poolWarning({ members, logs }: PoolToCheck): Text | undefined {
  const used = Math.max(
    members.state.seq / (CHAIN_ENTRIES_MAX - CHAIN_RESERVED_ENTRIES),
    members.state.chainBytes / (CHAIN_BYTES_MAX - CHAIN_RESERVED_BYTES),
    [...logs.logs()].length / RECORD_LOGS_MAX,
  );
  return used < LIMIT_WARNING_SHARE ? undefined : say('poolWorn');
}
