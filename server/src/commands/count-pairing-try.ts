// Counts in the Raft log that a device has tried a new device's pairing code. The node itself refuses tries above the
// limit, as the state machine would, so that a device that keeps trying does not fill the log.

import {
  type DeviceEntry,
  PAIRING_TRIES_MAX,
  type Ref,
  type Result,
  refuse,
} from '@rockpool/protocol';
import { triesAt } from '../directory/apply-pairing-try.ts';
import { withCluster } from './cluster-refusal.ts';
import { type Appended, type CommandContext, submitCommand } from './command-context.ts';

export interface PairingTry {
  readonly user: Ref;
  /** The device that the socket is authenticated for. */
  readonly entry: Pick<DeviceEntry, 'id' | 'capability'>;
}

/** The state machine repeats all checks of this function. */
export function countPairingTry(
  context: CommandContext,
  { user, entry }: PairingTry,
): Promise<Result<Appended>> {
  return withCluster(async () => {
    if (entry.capability !== 'full')
      return refuse('CHAIN_AUTHORITY', 'a temporary device may not pair devices');
    const tries = triesAt(await context.view.pairingTries(user), context.nowMs());
    if (tries.count >= PAIRING_TRIES_MAX)
      return refuse('LINK_TRIES', 'the user has tried too many pairing codes');
    return submitCommand(context, user[0], { kind: 'tryMeeting', user, device: entry.id });
  });
}
