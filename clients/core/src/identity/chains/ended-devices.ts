// Works out which device ids of an account are revoked. A device gets a new id at each renewal, and its former keys
// stay valid for up to 30 days. Statements signed by 0.2.0 name only the newest id of a revoked device, so readers
// derive the former ids themselves.

import { deviceId, peekUserStatement, toHex } from '@rockpool/protocol';
import type { Id } from '../../view/entries.ts';
import { renewedBy } from './renewed-devices.ts';
import type { UserChain } from './stored-chain.ts';

export interface Revocation {
  /** The seq of the chain entry that revoked this id, or that revoked the device which added it. */
  readonly seq: number;
  /** This is false if the device signed itself out. */
  readonly isShutOut: boolean;
}

export interface DeviceRevocations {
  /**
   * [USR-23] Has all revoked device ids: those that a chain entry names, the ids that those devices had before a
   * renewal, and any device that was added with keys that were already revoked.
   */
  readonly ended: ReadonlyMap<Id, Revocation>;
  /** For each device id that was authorised by another device instead of a passkey, gives the id of that device. */
  readonly addedBy: ReadonlyMap<Id, Id>;
  /** Maps each id that a renewal created to the device's previous id. */
  readonly formerOf: ReadonlyMap<Id, Id>;
  /**
   * [PER-1] The seq of the newest chain entry that revokes a full device, a passkey or the paper key, or -1 if there is
   * no such entry.
   */
  readonly newestSeq: number;
}

const revocationsCache = new WeakMap<UserChain, DeviceRevocations & { readonly length: number }>();

/** Returns the same object until the chain grows. */
export function deviceRevocations(chain: UserChain): DeviceRevocations {
  const { length } = chain.entries;
  const before = revocationsCache.get(chain);
  if (before?.length === length) return before;
  const revocations = { ...readRevocations(chain), length };
  revocationsCache.set(chain, revocations);
  return revocations;
}

/**
 * [PER-2] Returns whether device keys with this expiry were still valid at the account's newest revocation. Keys that
 * had expired by then are not trusted, because the removed device may still have them from an earlier sign-in.
 */
export function outlastsRevocations(chain: UserChain | undefined, expiry: number): boolean {
  return (
    chain !== undefined && expiry > (chain.entries[deviceRevocations(chain).newestSeq]?.time ?? 0)
  );
}

/** Returns `id` and all former ids of its device, newest first. */
export function withFormerIds({ formerOf }: Pick<DeviceRevocations, 'formerOf'>, id: Id): Id[] {
  const ids = [];
  for (let each: Id | undefined = id; each !== undefined; each = formerOf.get(each)) ids.push(each);
  return ids;
}

function readRevocations(chain: UserChain): DeviceRevocations {
  const ended = new Map<Id, Revocation>();
  const addedBy = new Map<Id, Id>();
  const formerOf = new Map<Id, Id>();
  let newestSeq = -1;
  for (const [seq, chainEntry] of chain.entries.entries()) {
    const peeked = peekUserStatement(chainEntry.envelope);
    if (!peeked.ok) continue;
    const { statement, envelope } = peeked.value;
    const [signature] = envelope.sigs;
    if (statement.kind === 'user.change') {
      if (statement.passkeys || (statement.recovery && chain.states[seq - 1]?.recovery))
        newestSeq = seq;
      const isShutOut = signature?.by !== 'device';
      const ids = (statement.devices ?? []).flatMap((id) => withFormerIds({ formerOf }, toHex(id)));
      for (const id of ids) {
        const before = ended.get(id);
        if (before === undefined || (isShutOut && !before.isShutOut))
          ended.set(id, { seq, isShutOut });
      }
    } else if (statement.kind === 'device.add' && signature?.by === 'device') {
      const [id, signer] = [toHex(deviceId(statement.device.sign)), toHex(signature.device)];
      addedBy.set(id, signer);
      if (renewedBy(chain, seq) !== undefined) formerOf.set(id, signer);
      const revocation = ended.get(signer);
      if (revocation !== undefined) ended.set(id, revocation);
    }
  }
  for (const { id, capability } of chain.states.at(-1)?.devices ?? [])
    if (capability === 'full') newestSeq = Math.max(newestSeq, ended.get(toHex(id))?.seq ?? -1);
  return { ended, addedBy, formerOf, newestSeq };
}
