// Runs the pairing on a device that is already in the account. This device looks up the new device by its code and
// shows six digits derived from all messages so far. Once the person confirms the digits, it signs the chain entry that
// adds the new device. The code alone never adds a device.

import {
  type Announcement,
  type Bytes,
  encodeEnvelope,
  equalBytes,
  type Introduction,
  PAIRING_LIFE_MS,
  type PairingLink,
  type PairingTranscript,
  pairingCommit,
  pairingDigits,
  pairingMac,
  readPairingCode,
  signInput,
  type UserState,
} from '@rockpool/protocol';
import type { FeatureContext } from '../../engine/context.ts';
import { headOf, newestState } from '../../identity/chains/stored-chain.ts';
import { encodeDeviceAdd } from '../../identity/pairing/device-add-statement.ts';
import {
  failure,
  type Outcome,
  type PairingAttempt,
  success,
} from '../../identity/pairing/pairing-attempt.ts';
import type { NewDeviceView } from '../../view/account.ts';
import { PAIRING_REPLY_MS, PAIRING_STATEMENT_TRIES_MAX } from './limits.ts';

/** `scanned` is the content of the new device's QR code, if that was scanned. */
export async function addDevice(
  engine: FeatureContext,
  attempt: PairingAttempt,
  typed: string,
  scanned?: PairingLink,
): Promise<Outcome<undefined>> {
  attempt.show({ step: 'finding' });
  const code = readPairingCode(typed);
  if (code === undefined) return failure('LINK_UNKNOWN');
  const connection = await engine.session.connection('auth');
  if (connection?.hello === undefined) return failure('OFFLINE');
  if (scanned !== undefined && !equalBytes(scanned.realm, connection.hello.realm)) {
    return failure('LINK_UNKNOWN');
  }
  const state = await ownState(engine);
  if (!state.ok) return state;
  if (attempt.cancelled) return failure('LINK_CANCELLED');
  attempt.bindTo(connection);
  try {
    const found = await connection.request({ type: 'meet', code });
    if (found === 'closed') return failure('OFFLINE');
    if (!found.ok) return failure(found.code);
    if (found.value.type !== 'meeting') return failure('PROTOCOL_MALFORMED');
    const location = { address: found.value.address, nearby: found.value.nearby === 1 };
    return await pairWithNewDevice(
      engine,
      attempt,
      connection.hello.realm,
      state.value,
      location,
      scanned,
    );
  } finally {
    await attempt.leave();
  }
}

async function pairWithNewDevice(
  engine: FeatureContext,
  attempt: PairingAttempt,
  realm: Bytes,
  state: UserState,
  location: Pick<NewDeviceView, 'address' | 'nearby'>,
  scanned: PairingLink | undefined,
): Promise<Outcome<undefined>> {
  const { clock, random } = engine.platform;
  const endMs = clock.nowMs() + PAIRING_LIFE_MS;
  const replyDeadline = () => Math.min(endMs, clock.nowMs() + PAIRING_REPLY_MS);
  const committed = await attempt.receive(replyDeadline(), 'commit');
  if (!committed.ok) return committed;
  const { commit } = committed.value;
  // `commit` is a hash of the peer's keys. If it differs from that in the QR code, the peer is another device.
  if (scanned !== undefined && !equalBytes(scanned.commit, commit)) return failure('LINK_DIGITS');
  const introduction = createIntroduction(engine, state, random.bytes(32));
  const transcript: PairingTranscript = { realm, commit, introduction };
  const mac = scanned === undefined ? {} : { mac: pairingMac(scanned.secret, transcript) };
  const sent = await attempt.send({ step: 'introduce', introduction, ...mac });
  if (!sent.ok) return sent;
  const announced = await attempt.receive(replyDeadline(), 'announce');
  if (!announced.ok) return announced;
  const { announcement } = announced.value;
  if (!equalBytes(pairingCommit(announcement), commit)) return failure('LINK_DIGITS');
  const digits = pairingDigits(transcript, announcement);
  const other = { ...location, kind: announcement.device.kind };
  attempt.show({ step: 'comparing', digits, answered: false, expiryMs: endMs, other });
  const same = await attempt.waitForAnswer(endMs);
  return same.ok ? signAndSubmit(engine, attempt, announcement, endMs) : same;
}

function createIntroduction(engine: FeatureContext, state: UserState, nonce: Bytes): Introduction {
  const account = engine.account();
  if (account === undefined)
    throw new Error('cannot add a device, because this device has no account');
  return { user: account.user, head: headOf(state), device: account.device, nonce };
}

/** Both devices sign the next chain entry. They sign again if another entry reaches the chain first. */
async function signAndSubmit(
  engine: FeatureContext,
  attempt: PairingAttempt,
  { device }: Announcement,
  endMs: number,
): Promise<Outcome<undefined>> {
  let last: Outcome<undefined> = failure('CHAIN_CONFLICT');
  for (let tries = 0; tries < PAIRING_STATEMENT_TRIES_MAX; tries++) {
    const state = await ownState(engine);
    const account = engine.account();
    if (!state.ok) return state;
    if (account === undefined) return failure('OFFLINE');
    const statement = encodeDeviceAdd(state.value, device, engine.session.nowMs());
    const sent = await attempt.send({ step: 'statement', link: statement });
    if (!sent.ok) return sent;
    const signed = await attempt.receive(endMs, 'own');
    if (!signed.ok) return signed;
    attempt.show({ step: 'adding' });
    const { sig: own } = signed.value;
    const message = signInput('stmt', statement);
    // A node would also refuse an invalid signature, but checking here reports the error while the other device is
    // still connected.
    if (!(await engine.platform.crypto.verifyP256(device.sign, message, own))) {
      return failure('LINK_ENDED');
    }
    if (attempt.cancelled) return failure('LINK_CANCELLED');
    const sig = await engine.sign(message);
    const sigs = [{ by: 'device' as const, device: account.device, sig }];
    const envelope = encodeEnvelope({ v: 1, link: statement, own, sigs });
    const request = { type: 'statement' as const, chain: 'user' as const, ref: account.user };
    const answer = await engine.session.request({ ...request, envelope });
    if (answer !== 'offline' && answer.ok) {
      await attempt.send({ step: 'added' });
      await engine.chains.refreshUser(account.user);
      return success(undefined);
    }
    last = failure(answer === 'offline' ? 'OFFLINE' : answer.code);
    if (answer === 'offline' || answer.code !== 'CHAIN_CONFLICT') return last;
  }
  return last;
}

/** Refreshes the account's chain and returns its newest state. */
async function ownState(engine: FeatureContext): Promise<Outcome<UserState>> {
  const account = engine.account();
  if (account === undefined) return failure('OFFLINE');
  const refreshed = await engine.chains.refreshUser(account.user);
  const chain = engine.chains.user(account.user);
  if (refreshed === 'ok' && chain !== undefined) return success(newestState(chain));
  return failure(engine.chains.isNewer('user', account.user) ? 'UPDATE_NEEDED' : 'OFFLINE');
}
