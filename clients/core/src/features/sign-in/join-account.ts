// Runs the pairing on the new device. Once its code is entered on another device, it sends a hash of its keys before it
// learns anything about that device. It joins the account only if the person has seen the same digits on both screens,
// so no server has to be trusted.

import {
  type Announcement,
  type Bytes,
  DEVICE_LIFE_MAX_MS,
  type DeviceAdd,
  deviceId,
  encodeCbor,
  encodePairingLink,
  equalBytes,
  equalRefs,
  findDevice,
  formatPairingCode,
  type Introduction,
  PAIRING_LIFE_MS,
  type PairingTranscript,
  pairingCommit,
  pairingDigits,
  pairingMac,
  signInput,
  toHex,
} from '@rockpool/protocol';
import type { FeatureContext } from '../../engine/context.ts';
import type { Account } from '../../identity/account.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import { decodeDeviceAdd } from '../../identity/pairing/device-add-statement.ts';
import {
  failure,
  type Outcome,
  type PairingAttempt,
  success,
} from '../../identity/pairing/pairing-attempt.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import { PAIRING_CONFIRM_TRIES_MAX, PAIRING_REPLY_MS } from './limits.ts';

export async function joinAccount(
  engine: FeatureContext,
  attempt: PairingAttempt,
): Promise<Outcome<undefined>> {
  attempt.show({ step: 'opening' });
  const connection = await engine.session.connection('hello');
  if (connection?.hello === undefined) return failure('OFFLINE');
  if (engine.account() !== undefined) return failure('LINK_CANCELLED');
  attempt.bindTo(connection);
  const newDevice = await createNewDevice(engine, connection.hello.realm);
  try {
    const account = await pairWithAccount(engine, attempt, connection, newDevice);
    const joined = account.ok ? await confirmAccount(engine, attempt, account.value) : account;
    if (!joined.ok) await engine.platform.keys.remove(newDevice.keys);
    return joined;
  } finally {
    if (engine.account() === undefined) engine.session.reconnect();
    await attempt.leave();
  }
}

/** Describes this device's keys and what the device announces about them. */
interface NewDevice {
  readonly keys: string;
  readonly realm: Bytes;
  readonly announcement: Announcement;
  readonly commit: Bytes;
}

/** Describes the account that the other device introduced and the person confirmed. */
interface AgreedAccount {
  readonly account: Account;
  readonly introduction: Introduction;
}

async function createNewDevice({ platform }: FeatureContext, realm: Bytes): Promise<NewDevice> {
  const keys = `device-${toHex(platform.random.bytes(8))}`;
  const points = await platform.keys.create(keys);
  const device = { ...points, kind: platform.deviceKind };
  const announcement = { device, nonce: platform.random.bytes(32) };
  return { keys, realm, announcement, commit: pairingCommit(announcement) };
}

async function pairWithAccount(
  engine: FeatureContext,
  attempt: PairingAttempt,
  connection: NodeConnection,
  newDevice: NewDevice,
): Promise<Outcome<AgreedAccount>> {
  const { platform } = engine;
  const { realm, commit, announcement } = newDevice;
  const opened = await connection.request({ type: 'rendezvous' });
  if (opened === 'closed') return failure('OFFLINE');
  if (!opened.ok) return failure(opened.code);
  if (opened.value.type !== 'rendezvous') return failure('PROTOCOL_MALFORMED');
  const { code } = opened.value;
  const secret = platform.random.bytes(32);
  const expiryMs = platform.clock.nowMs() + PAIRING_LIFE_MS;
  const fragment = encodePairingLink({ v: 1, realm, code, commit, secret });
  attempt.show({
    step: 'waiting',
    code: formatPairingCode(code),
    link: `${platform.sockets.origin}/#device=${fragment}`,
    expiryMs,
  });
  const joined = await attempt.waitForPeer(expiryMs);
  if (!joined.ok) return joined;
  const endMs = platform.clock.nowMs() + PAIRING_LIFE_MS;
  const replyDeadline = () => Math.min(endMs, platform.clock.nowMs() + PAIRING_REPLY_MS);
  const sent = await attempt.send({ step: 'commit', commit });
  if (!sent.ok) return sent;
  const introduced = await attempt.receive(replyDeadline(), 'introduce');
  if (!introduced.ok) return introduced;
  const { introduction, mac } = introduced.value;
  const transcript: PairingTranscript = { realm, commit, introduction };
  // A device that claims to have scanned the QR code must know the secret in that code.
  if (mac !== undefined && !equalBytes(mac, pairingMac(secret, transcript)))
    return failure('LINK_DIGITS');
  const announced = await attempt.send({ step: 'announce', announcement });
  if (!announced.ok) return announced;
  const digits = pairingDigits(transcript, announcement);
  attempt.show({ step: 'comparing', digits, answered: mac !== undefined, expiryMs: endMs });
  if (mac === undefined) {
    const same = await attempt.waitForAnswer(endMs);
    if (!same.ok) return same;
  }
  return signStatements(engine, attempt, newDevice, introduction, endMs);
}

/**
 * Signs the chain entry that adds this device to the agreed account, and signs again whenever the chain has grown in
 * the meantime.
 */
async function signStatements(
  engine: FeatureContext,
  attempt: PairingAttempt,
  { keys, announcement, realm }: NewDevice,
  introduction: Introduction,
  endMs: number,
): Promise<Outcome<AgreedAccount>> {
  let signed: DeviceAdd | undefined;
  for (;;) {
    const received = await attempt.receive(endMs, 'statement', 'added');
    // Once this device has signed, it may have been added even if the confirmation was lost.
    if (!received.ok && signed === undefined) return received;
    if (!received.ok || received.value.step === 'added') {
      if (signed === undefined) return failure('LINK_ENDED');
      const device = deviceId(announcement.device.sign);
      const { expiry } = signed;
      const account = { realm, user: introduction.user, device, keys, expiry };
      return success({ account, introduction });
    }
    const { link: chainEntry } = received.value;
    const statement = decodeDeviceAdd(chainEntry);
    if (!statement.ok) return failure(statement.isNewer ? 'UPDATE_NEEDED' : 'LINK_ENDED');
    if (!addsThisDevice(engine, statement.value, announcement, introduction)) {
      return failure('LINK_ENDED');
    }
    attempt.show({ step: 'adding' });
    signed = statement.value;
    const sig = await engine.platform.keys.sign(keys, signInput('stmt', chainEntry));
    const sent = await attempt.send({ step: 'own', sig });
    if (!sent.ok) return sent;
  }
}

/** [MEET-5] The chain entry must add exactly the announced keys to the introduced account, after the introduced head. */
function addsThisDevice(
  engine: FeatureContext,
  statement: DeviceAdd,
  { device }: Announcement,
  { user, head }: Introduction,
): boolean {
  const nowMs = engine.session.nowMs();
  return (
    equalRefs(statement.user, user) &&
    statement.seq > head[0] &&
    (statement.seq > head[0] + 1 || equalBytes(statement.prev, head[1])) &&
    equalBytes(encodeCbor(statement.device), encodeCbor(device)) &&
    statement.capability === 'full' &&
    statement.enrol === undefined &&
    statement.expiry > nowMs &&
    statement.expiry <= nowMs + DEVICE_LIFE_MAX_MS
  );
}

/**
 * Waits until a node accepts this device, and then fetches and checks the chain of the agreed account. This is retried,
 * because sockets break and the other device may still be submitting the chain entry.
 */
async function confirmAccount(
  engine: FeatureContext,
  attempt: PairingAttempt,
  agreedAccount: AgreedAccount,
): Promise<Outcome<undefined>> {
  const { account } = agreedAccount;
  let last: Outcome<undefined> = failure('LINK_ENDED');
  for (let tries = 0; tries < PAIRING_CONFIRM_TRIES_MAX; tries++) {
    if (tries > 0) await engine.session.backOff(tries);
    if (attempt.cancelled) return failure('LINK_CANCELLED');
    if (!(await engine.auth.isKnownDevice(account))) continue;
    const refreshed = await engine.chains.refreshUser(account.user);
    if (refreshed === 'ok') return adoptIfListed(engine, attempt, agreedAccount);
    if (engine.chains.isNewer('user', account.user)) return failure('UPDATE_NEEDED');
    last = failure(typeof refreshed === 'string' ? 'OFFLINE' : refreshed.code);
    if (typeof refreshed !== 'string') return last;
  }
  return last;
}

async function adoptIfListed(
  engine: FeatureContext,
  attempt: PairingAttempt,
  { account, introduction }: AgreedAccount,
): Promise<Outcome<undefined>> {
  const { user, head } = introduction;
  const chain = engine.chains.user(user);
  const agreed = chain?.states[head[0]];
  const isListed =
    chain !== undefined &&
    agreed !== undefined &&
    equalBytes(agreed.head, head[1]) &&
    findDevice(newestState(chain), account.device) !== undefined;
  if (!isListed) return failure('CHAIN_FORK');
  if (attempt.cancelled) return failure('LINK_CANCELLED');
  await engine.auth.adoptAccount(account);
  return success(undefined);
}
