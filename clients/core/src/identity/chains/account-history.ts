// Derives from the entries of an account's chain the facts that the chain's newest state does not show.

import {
  deviceId,
  isDeviceActive,
  peekUserStatement,
  toHex,
  USER_DEVICES_MAX,
} from '@rockpool/protocol';
import type { Id } from '../../view/entries.ts';
import { renewedBy } from './renewed-devices.ts';
import type { UserChain } from './stored-chain.ts';

export interface AccountHistory {
  /** Maps the id of each device that has renewed its keys to the device's next id. */
  readonly renewed: ReadonlyMap<Id, Id>;
  /** Maps each device that has extended its sign-in to the time of its last extension. */
  readonly extendedMs: ReadonlyMap<Id, number>;
  /** Maps each device to the index of its slot in a whisper, which has one slot with an encrypted key per device. */
  readonly slotPlace: ReadonlyMap<Id, number>;
  readonly passkeyAddedMs: ReadonlyMap<Id, number>;
  /**
   * Maps each device to the passkey with which it signed in. A sign-in with the paper key usually creates a passkey
   * first, and the device is then mapped to that one.
   */
  readonly passkeyOfDevice: ReadonlyMap<Id, Id>;
  /** The set has the devices and passkeys that the paper key added. */
  readonly byPaperKey: ReadonlySet<Id>;
  /** Maps each device to the seq of the chain entry that first added it. A key renewal keeps that seq. */
  readonly arrivedSeq: ReadonlyMap<Id, number>;
  /** This is true if somebody signed in with the paper key without creating a passkey, and no passkey has signed since. */
  readonly passkeysMayBeLost: boolean;
  /** Lists the seqs of the chain entries that the paper key authorised. */
  readonly paperKeyUses: readonly number[];
}

/** A sign-in with the paper key adds its passkey and its device within this time of each other. */
const PAPER_KEY_SIGN_IN_MAX_MS = 10 * 60_000;

const historyCache = new WeakMap<
  UserChain,
  { readonly length: number; readonly history: AccountHistory }
>();

/** Returns the same object until the chain grows. */
export function accountHistory(chain: UserChain): AccountHistory {
  const { length } = chain.entries;
  const before = historyCache.get(chain);
  if (before?.length === length) return before.history;
  const history = readHistory(chain);
  historyCache.set(chain, { length, history });
  return history;
}

function readHistory(chain: UserChain): AccountHistory {
  const renewed = new Map<Id, Id>();
  const extendedMs = new Map<Id, number>();
  const slotPlace = new Map<Id, number>();
  const passkeyAddedMs = new Map<Id, number>();
  const passkeyOfDevice = new Map<Id, Id>();
  const arrivedSeq = new Map<Id, number>();
  const byPaperKey = new Set<Id>();
  const paperKeyUses: number[] = [];
  let passkeysMayBeLost = false;
  // A person who signs in with the paper key creates a passkey first, and then adds the device.
  let made: { readonly id: Id; readonly seq: number; readonly time: number } | undefined;
  for (const [seq, { envelope: bytes, time }] of chain.entries.entries()) {
    const peeked = peekUserStatement(bytes);
    if (!peeked.ok) continue;
    const { statement, envelope } = peeked.value;
    const [signature] = envelope.sigs;
    const isByPaperKey = signature?.by === 'recovery';
    if (isByPaperKey) paperKeyUses.push(seq);
    if (signature?.by === 'passkey') passkeysMayBeLost = false;
    const added = statement.kind === 'user.genesis' ? statement.credential : undefined;
    const passkey = added ?? (statement.kind === 'user.change' ? statement.add : undefined);
    if (passkey !== undefined) passkeyAddedMs.set(toHex(passkey.id), time);
    if (passkey !== undefined && isByPaperKey) {
      passkeysMayBeLost = false;
      made = { id: toHex(passkey.id), seq, time };
      byPaperKey.add(made.id);
    }
    if (statement.kind === 'device.extend') {
      extendedMs.set(toHex(statement.device), time);
      // [USR-25] A device does not extend keys that it has replaced. If such keys are extended, somebody has a copy of
      // them, so they must be listed as a separate device.
      renewed.delete(toHex(statement.device));
    }
    if (statement.kind === 'user.change' || statement.kind === 'device.extend') continue;
    const device = toHex(deviceId(statement.device.sign));
    // [CON-6] New devices take the key slots of whispers round-robin, but skip the slot of any active device that has
    // extended its sign-in.
    const { devices = [], timeMs = 0 } = chain.states[seq] ?? {};
    const kept =
      extendedMs.size === 0
        ? []
        : devices
            .filter((it) => isDeviceActive(it, timeMs))
            .map(({ id }) => toHex(id))
            .filter((id) => extendedMs.has(id));
    let place = (devices.length - 1) % USER_DEVICES_MAX;
    while (kept.some((id) => slotPlace.get(id) === place)) place = (place + 1) % USER_DEVICES_MAX;
    slotPlace.set(device, place);
    const former = renewedBy(chain, seq);
    if (former !== undefined) renewed.set(former, device);
    arrivedSeq.set(device, arrivedSeq.get(former ?? '') ?? seq);
    if (isByPaperKey || byPaperKey.has(former ?? '')) byPaperKey.add(device);
    let signedIn = signature?.by === 'passkey' ? toHex(signature.credential) : undefined;
    if (isByPaperKey) {
      const recent = made && time - made.time <= PAPER_KEY_SIGN_IN_MAX_MS ? made : undefined;
      passkeysMayBeLost = recent === undefined;
      // Only a passkey from the directly preceding chain entry counts. A person may also use the paper key to add
      // passkeys on an existing device, and those passkeys belong to no later device.
      signedIn = recent?.seq === seq - 1 ? recent.id : undefined;
      made = undefined;
    }
    const used = added ? toHex(added.id) : (signedIn ?? passkeyOfDevice.get(former ?? ''));
    if (used !== undefined) passkeyOfDevice.set(device, used);
  }
  return {
    renewed,
    extendedMs,
    slotPlace,
    passkeyAddedMs,
    passkeyOfDevice,
    byPaperKey,
    arrivedSeq,
    passkeysMayBeLost,
    paperKeyUses,
  };
}
