// [CLI-42] Makes room for a new device in an account that has reached the protocol's or the operator's device limit.

import {
  type Bytes,
  CHAIN_BYTES_MAX,
  CHAIN_ENTRIES_MAX,
  CHAIN_RESERVED_BYTES,
  CHAIN_RESERVED_ENTRIES,
  type DeviceEntry,
  ENVELOPE_BYTES_MAX,
  encodeCbor,
  isDeviceActive,
  type Ref,
  type Result,
  toHex,
  USER_DEVICES_MAX,
  type UserState,
} from '@rockpool/protocol';
import { type Failure, reworded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { accountHistory } from '../../identity/chains/account-history.ts';
import { deviceRevocations } from '../../identity/chains/ended-devices.ts';
import { newestState, type UserChain } from '../../identity/chains/stored-chain.ts';
import type { Ask } from '../../net/session/node-request.ts';
import type { Id } from '../../view/entries.ts';
import { idsToRevoke } from '../account/shut-out.ts';
import { failed, type RemovableDevice } from './api.ts';
import { say } from './texts.ts';

/** Fetches and stores the account's chain. Call this before `removalChainEntry` or `limitFailure`, which read it. */
export async function storeChain(
  { chains }: FeatureContext,
  ask: Ask,
  state: UserState,
): Promise<Result<UserState> | 'offline'> {
  const read = await chains.refreshUser(state.ref, ask);
  return read === 'ok' || read === 'behind' ? { ok: true, value: state } : read;
}

/** Says which limit made a node refuse a new device with CHAIN_QUOTA. The user's chain must have just been fetched. */
export function limitFailure(engine: FeatureContext, user: Ref): Failure {
  const chain = engine.chains.user(user);
  if (chain === undefined) return failed('CHAIN_QUOTA');
  if (isFull(newestState(chain))) {
    const texts = { message: say('accountFull.message'), remedy: say('accountFull.remedy') };
    return reworded(failed('CHAIN_QUOTA'), texts);
  }
  const devices = removableDevices(engine, chain);
  if (devices.length === 0) return failed('CHAIN_QUOTA');
  return { ok: false, error: { ...failed('DEVICE_LIMIT').error, devices } };
}

function isFull({ seq, chainBytes }: UserState): boolean {
  return (
    seq >= CHAIN_ENTRIES_MAX - CHAIN_RESERVED_ENTRIES ||
    chainBytes + ENVELOPE_BYTES_MAX > CHAIN_BYTES_MAX - CHAIN_RESERVED_BYTES
  );
}

/** Returns the devices that count towards the limit, oldest first. */
function removableDevices(
  { session, platform }: FeatureContext,
  chain: UserChain,
): readonly RemovableDevice[] {
  const nowMs = session.nowMs();
  const { renewed, arrivedSeq, extendedMs } = accountHistory(chain);
  const { addedBy } = deviceRevocations(chain);
  const active = newestState(chain).devices.filter((it) => isDeviceActive(it, nowMs));
  const activeIds = new Set(active.map(({ id }) => toHex(id)));
  // The operator's limit does not count temporary devices, such as borrowed computers.
  const counts = (it: DeviceEntry) => active.length >= USER_DEVICES_MAX || it.capability === 'full';
  const arrivalOf = ({ id, addedSeq }: DeviceEntry) => arrivedSeq.get(toHex(id)) ?? addedSeq;
  const timeOf = (seq: number) => chain.entries[seq]?.time ?? 0;
  const devices = active
    .filter(({ id }) => !activeIds.has(renewed.get(toHex(id)) ?? ''))
    .sort((a, b) => arrivalOf(a) - arrivalOf(b));
  // A browser that deletes its data leaves a series of sign-ins of the same device kind. The oldest device of that kind
  // is not suggested, because it may be the device that is really in use.
  const [, ...later] = devices.filter(
    ({ keys, capability }) => keys.kind === platform.deviceKind && capability === 'full',
  );
  return devices.filter(counts).map((device) => {
    const [deviceId, isTemporary] = [toHex(device.id), device.capability !== 'full'];
    const wasRenewed = arrivalOf(device) < device.addedSeq;
    const renewedMs = extendedMs.get(deviceId) ?? (wasRenewed && timeOf(device.addedSeq));
    const isForgotten = later.includes(device) && !addedBy.has(deviceId) && !renewedMs;
    return {
      deviceId,
      kind: device.keys.kind,
      addedMs: timeOf(arrivalOf(device)),
      ...(renewedMs && { renewedMs }),
      ...(isTemporary && { isTemporary }),
      ...((isTemporary || isForgotten) && { isSuggested: true }),
    };
  });
}

/**
 * Builds the chain entry that revokes the given devices, based on the stored chain. Returns undefined if an earlier
 * attempt has already revoked them.
 */
export function removalChainEntry(
  engine: FeatureContext,
  state: UserState,
  removedIds: readonly Id[],
): Bytes | undefined {
  const devices = idsToRevoke(engine, state, removedIds);
  const place = {
    v: 1,
    kind: 'user.change',
    user: state.ref,
    seq: state.seq + 1,
    prev: state.head,
  };
  return devices.length > 0
    ? encodeCbor({ ...place, time: engine.session.nowMs(), devices })
    : undefined;
}
