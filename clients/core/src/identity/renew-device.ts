// Gives this device new keys before the old keys expire. The old keys add the new keys to the account as a new device,
// and this device continues under the new id.

import {
  type Bytes,
  decodeCbor,
  deviceId,
  encodeCbor,
  encodeEnvelope,
  findDevice,
  map,
  oneOf,
  type Result,
  refuse,
  signInput,
  text,
  toHex,
} from '@rockpool/protocol';
import { rowKeys } from '../base/store/row-keys.ts';
import type { Account } from './account.ts';
import { newestState } from './chains/stored-chain.ts';
import type { AccountContext } from './context.ts';
import { encodeDeviceAdd } from './pairing/device-add-statement.ts';
import { type Submitted, submitUserChainEntry } from './submit-chain-entry.ts';

const renewalSchema = map({ v: oneOf(1), keys: text(64) });
const ROW_BYTES_MAX = 128;

/** Returns whether this device has become, or has stopped being, an always-on device since it got its keys. */
export function hasDeviceKindChanged(context: AccountContext): boolean {
  const account = context.account();
  const chain = account && context.chains.user(account.user);
  const kind = chain && findDevice(newestState(chain), account.device)?.keys.kind;
  return kind !== undefined && (kind === 'anchor') !== (context.platform.deviceKind === 'anchor');
}

/** Resolves to the account with the new keys. */
export async function renewDevice(
  context: AccountContext,
  account: Account,
): Promise<Result<Account> | 'offline'> {
  const { platform, writer } = context;
  const keys = await newKeys(context);
  const points = await platform.keys.load(keys);
  if (points === undefined) throw new Error('the new keys of this device are missing');
  const added = { ...points, kind: platform.deviceKind };
  const device = deviceId(points.sign);
  const submitted = await submitUserChainEntry(context, async (state) => {
    const chainEntry = encodeDeviceAdd(state, added, context.session.nowMs());
    const message = signInput('stmt', chainEntry);
    const own = await platform.keys.sign(keys, message);
    const sigs = [
      { by: 'device' as const, device: account.device, sig: await context.sign(message) },
    ];
    return { ok: true, value: encodeEnvelope({ v: 1, link: chainEntry, own, sigs }) };
  });
  if (isDefinitelyRefused(submitted)) return submitted;
  await context.chains.refreshUser(account.user);
  const chain = context.chains.user(account.user);
  const entry = chain && findDevice(newestState(chain), device);
  if (entry === undefined)
    return submitted === 'offline'
      ? 'offline'
      : refuse('CHAIN_CONFLICT', 'the new keys are not in the chain yet');
  await writer.put(rowKeys.renewal, undefined);
  return { ok: true, value: { ...account, device, keys, expiry: entry.expiry } };
}

/**
 * Returns whether the chain entry was definitely refused. Otherwise the entry may be in the chain, accepted either now
 * or in an earlier attempt whose answer was lost.
 */
function isDefinitelyRefused(
  submitted: Submitted,
): submitted is Exclude<Submitted, { ok: true } | 'offline'> {
  return submitted !== 'offline' && !submitted.ok && submitted.code !== 'CHAIN_USED';
}

/**
 * Creates the new keys, and returns their name in the key store. The name is stored at once, so that a retry reuses the
 * same keys, which an interrupted attempt may already have added to the chain.
 */
async function newKeys({ platform, writer }: AccountContext): Promise<string> {
  const row: Bytes | undefined = await platform.store.get(rowKeys.renewal);
  const begun = row && decodeCbor(row, renewalSchema, ROW_BYTES_MAX);
  if (begun?.ok && (await platform.keys.load(begun.value.keys)) !== undefined) {
    return begun.value.keys;
  }
  const keys = `device-${toHex(platform.random.bytes(8))}`;
  await platform.keys.create(keys);
  await writer.put(rowKeys.renewal, encodeCbor({ v: 1, keys }));
  return keys;
}
