// Finds the devices and passkeys that a thief of the paper key could control: everything that the paper key added,
// directly or through another device or passkey.

import { deviceId, peekUserStatement, type Signature, toHex } from '@rockpool/protocol';
import type { Id } from '../../view/entries.ts';
import type { UserChain } from './stored-chain.ts';

/** This id stands for the paper key among the ids of devices and passkeys. */
export const PAPER_KEY: Id = 'paperKey';

/**
 * Finds each device and passkey that goes back to a use of the paper key, directly or indirectly. Maps its id to the
 * seq of the chain entry that the paper key signed in that use.
 */
export function readPaperKeyUses({ entries: chainEntries }: UserChain): ReadonlyMap<Id, number> {
  const uses = new Map<Id, number>();
  for (const [seq, { envelope: bytes }] of chainEntries.entries()) {
    const peeked = peekUserStatement(bytes);
    if (!peeked.ok) continue;
    const { statement, envelope } = peeked.value;
    const [signature] = envelope.sigs;
    if (signature?.by === 'recovery') uses.set(PAPER_KEY, seq);
    const use = uses.get(signerId(signature));
    const added: Id[] = [];
    if (statement.kind === 'device.extend') continue;
    if (statement.kind !== 'user.change') added.push(toHex(deviceId(statement.device.sign)));
    else if (statement.add !== undefined) added.push(toHex(statement.add.id));
    if (statement.kind === 'user.change' && statement.recovery !== undefined) added.push(PAPER_KEY);
    for (const id of added) {
      if (use === undefined) uses.delete(id);
      else uses.set(id, use);
    }
  }
  return uses;
}

function signerId(signature: Signature | undefined): Id {
  switch (signature?.by) {
    case 'recovery':
      return PAPER_KEY;
    case 'passkey':
      return toHex(signature.credential);
    case 'device':
      return toHex(signature.device);
    default:
      return '';
  }
}
