// Which device ids of an account have ended. A device gets a new id at each renewal, and its former keys stay valid for up to 30
// days. The statements that 0.2.0 signed name only the newest id of an ended device, so readers work out the others themselves.

import { deviceId, peekUserStatement, toHex } from '@rockpool/protocol';
import type { Id } from '../../view/entries.ts';
import { renewedBy } from './renewed-devices.ts';
import type { UserChain } from './stored-chain.ts';

export interface Revocation {
  /** Seq of the link that ended the id, or the device from which it comes. */
  readonly seq: number;
  /** False if the device signed itself out. */
  readonly isShutOut: boolean;
}

export interface DeviceRevocations {
  /** [USR-23] The ids that a link names, their former ids, and whatever any of them added afterwards. */
  readonly ended: ReadonlyMap<Id, Revocation>;
  /** For each id that a device signed into the account without a passkey: the id of that device. */
  readonly addedBy: ReadonlyMap<Id, Id>;
  /** For each id that came by a renewal: the id before it. */
  readonly formerOf: ReadonlyMap<Id, Id>;
  /** [PER-1] Seq of the newest link that ends a full device, a passkey or the paper key; -1 without one. */
  readonly newestSeq: number;
}

const read = new WeakMap<UserChain, DeviceRevocations & { readonly length: number }>();

/** Returns the same object until the chain grows. */
export function deviceRevocations(chain: UserChain): DeviceRevocations {
  const { length } = chain.entries;
  const before = read.get(chain);
  if (before?.length === length) return before;
  const revocations = { ...readRevocations(chain), length };
  read.set(chain, revocations);
  return revocations;
}

/**
 * [PER-2] Whether keys with this expiry were still valid at the newest ending. Keys that had expired by then may lie on the removed
 * device, from before it signed in again.
 */
export function outlastsRevocations(chain: UserChain | undefined, expiry: number): boolean {
  return (
    chain !== undefined && expiry > (chain.entries[deviceRevocations(chain).newestSeq]?.time ?? 0)
  );
}

/** The id and all former ids of its device, the newest first. */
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
