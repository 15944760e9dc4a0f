// What the links of an account's chain tell beyond its newest state.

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
  /** For each device that goes on with new keys: its next id. */
  readonly renewed: ReadonlyMap<Id, Id>;
  /** For each device that has extended its sign-in: when it did so last. */
  readonly extendedMs: ReadonlyMap<Id, number>;
  /** For each device: its place among the slots of a whisper. */
  readonly slotPlace: ReadonlyMap<Id, number>;
  readonly passkeyAddedMs: ReadonlyMap<Id, number>;
  /** For each device: the passkey with which it signed in or, if it came by the paper key, the passkey made just before. */
  readonly passkeyOfDevice: ReadonlyMap<Id, Id>;
  /** Devices and passkeys that the paper key added. */
  readonly byPaperKey: ReadonlySet<Id>;
  /** For each device: the seq of the link that first added it. A renewal of its keys keeps that seq. */
  readonly arrivedSeq: ReadonlyMap<Id, number>;
  /** Somebody came with the paper key and made no passkey, and no passkey has signed since. */
  readonly passkeysMayBeLost: boolean;
  /** The seqs of the links that the paper key authorised. */
  readonly paperKeyUses: readonly number[];
}

/** A return with the paper key adds its passkey and its device within this time. */
const RETURN_MAX_MS = 10 * 60_000;

const read = new WeakMap<
  UserChain,
  { readonly length: number; readonly history: AccountHistory }
>();

/** Returns the same object until the chain grows. */
export function accountHistory(chain: UserChain): AccountHistory {
  const { length } = chain.entries;
  const before = read.get(chain);
  if (before?.length === length) return before.history;
  const history = readHistory(chain);
  read.set(chain, { length, history });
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
  // Whoever comes back with the paper key makes a passkey first, and then adds the device.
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
      // [USR-25] Former keys that extend themselves are in other hands, so they must not stay hidden behind the newer ones.
      renewed.delete(toHex(statement.device));
    }
    if (statement.kind === 'user.change' || statement.kind === 'device.extend') continue;
    const device = toHex(deviceId(statement.device.sign));
    // [CON-6] A device that has extended its sign-in keeps its slot, however many come after it.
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
      const recent = made && time - made.time <= RETURN_MAX_MS ? made : undefined;
      passkeysMayBeLost = recent === undefined;
      // A person also adds passkeys with the paper on a device that they have, and those belong to no later device.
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
