// Signs in on a new device with one passkey prompt. The passkey signs the hash of a certificate that this device
// created, and that signature also adds the device to the account's chain. Nothing from a server is signed, and the
// chain that a server sends must match the passkey's user handle.

import {
  type Bytes,
  chainEntryHash,
  DEVICE_LIFE_MAX_MS,
  deviceId,
  ENROLMENT_LIFE_MAX_MS,
  EXPIRY_MARGIN_MS,
  encodeCbor,
  encodeEnrolment,
  encodeEnvelope,
  enrolmentChallenge,
  equalBytes,
  equalRefs,
  type Ref,
  type Result,
  refuse,
  replayUser,
  type ServerFrame,
  signInput,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import type { PasskeyAssertion, PasskeyFailure } from '../../base/ports.ts';
import type { ActionResult } from '../../base/result.ts';
import { failed, failureFromRefusal, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { fetchChainEntries } from '../../identity/chains/fetch-chain-entries.ts';
import { PASSKEY_FAILURES } from '../../identity/passkey-failures.ts';
import { PRF_INPUT } from '../../identity/person/opener.ts';
import type { Ask } from '../../net/session/node-request.ts';
import { openNodeConnection } from '../../net/session/open-node-connection.ts';
import type { Id } from '../../view/entries.ts';
import { CERTIFICATE_REMAINING_MIN_MS } from './limits.ts';

const TRIES_MAX = 3;

interface NewDevice {
  readonly keys: string;
  readonly certificate: Bytes;
  readonly capability: 'full' | 'temporary';
  readonly lifeMs: number;
  readonly device: {
    readonly sign: Bytes;
    readonly ecdh: Bytes;
    readonly kind: 'browser' | 'desktop' | 'phone' | 'anchor';
  };
}

/** Describes a sign-in attempt in which a passkey has signed this device's certificate. */
interface Attempt extends NewDevice {
  readonly assertion: PasskeyAssertion;
  readonly certificateExpiryMs: number;
}

/** Keeps the attempt that hit the device limit while the person chooses devices to remove, which saves a prompt. */
const attemptsAtDeviceLimit = new WeakMap<FeatureContext, Attempt>();

/** With `lifeMs`, this device is temporary: it cannot add devices or pools, and its sign-in expires by itself. */
export async function signInWithPasskey(
  engine: FeatureContext,
  lifeMs: number | undefined,
  removedIds: readonly Id[],
): Promise<ActionResult> {
  const hello = (await engine.session.connection('hello'))?.hello;
  if (hello === undefined) return failed('OFFLINE');
  const attempt =
    (await takeAttemptAtDeviceLimit(engine, lifeMs, removedIds.length > 0)) ??
    (await beginAttempt(engine, hello.rpId, lifeMs));
  if (typeof attempt === 'string') return failed(PASSKEY_FAILURES[attempt]);
  const removed = removedIds.length > 0 && (await remove(engine, attempt, hello.rpId, removedIds));
  if (removed && !removed.ok) {
    attemptsAtDeviceLimit.set(engine, attempt);
    return removed;
  }
  const done = await addDevice(engine, attempt);
  if (done === 'offline') return failed('OFFLINE');
  if (!done.ok) {
    await engine.platform.keys.remove(attempt.keys);
    return failureFromRefusal(done);
  }
  const { user, expiry } = done.value;
  if (expiry === undefined) {
    attemptsAtDeviceLimit.set(engine, attempt);
    return (await import('./device-limit.ts')).limitFailure(engine, user);
  }
  const { keys, device, capability, assertion } = attempt;
  const { credential, secret } = assertion;
  const account = { realm: hello.realm, user, device: deviceId(device.sign), keys, expiry };
  const secrets = secret ? { passkey: { credential, secret } } : { trial: { credential } };
  await engine.auth.adoptAccount(account, capability === 'full' ? secrets : {});
  return succeeded();
}

/**
 * Returns the attempt that hit the device limit, if the person is continuing it and its certificate is still valid.
 * Otherwise deletes that attempt's keys.
 */
async function takeAttemptAtDeviceLimit(
  engine: FeatureContext,
  lifeMs: number | undefined,
  goesOn: boolean,
): Promise<Attempt | undefined> {
  const attempt = attemptsAtDeviceLimit.get(engine);
  if (attempt === undefined) return undefined;
  attemptsAtDeviceLimit.delete(engine);
  const lasts =
    attempt.certificateExpiryMs - engine.session.nowMs() >= CERTIFICATE_REMAINING_MIN_MS;
  if (goesOn && lasts && attempt.lifeMs === (lifeMs ?? DEVICE_LIFE_MAX_MS)) return attempt;
  await engine.platform.keys.remove(attempt.keys);
  return undefined;
}

async function beginAttempt(
  { platform, session }: FeatureContext,
  rpId: string,
  lifeMs: number | undefined,
): Promise<Attempt | PasskeyFailure> {
  const keys = `device-${toHex(platform.random.bytes(8))}`;
  const device = { ...(await platform.keys.create(keys)), kind: platform.deviceKind };
  const capability = lifeMs === undefined ? 'full' : 'temporary';
  const expiry = session.nowMs() + ENROLMENT_LIFE_MAX_MS - EXPIRY_MARGIN_MS;
  const certificate = encodeEnrolment({ v: 1, kind: 'enrol', device, capability, expiry });
  const assertion = await platform.passkeys.authenticate({
    rpId,
    challenge: enrolmentChallenge(certificate),
    ...(capability === 'full' && { prf: PRF_INPUT }),
  });
  if (typeof assertion === 'string') {
    await platform.keys.remove(keys);
    return assertion;
  }
  const times = { lifeMs: lifeMs ?? DEVICE_LIFE_MAX_MS, certificateExpiryMs: expiry };
  return { keys, certificate, capability, device, assertion, ...times };
}

/** [CLI-42] The passkey that is used to sign in also signs the removal of the devices. */
async function remove(
  engine: FeatureContext,
  attempt: Attempt,
  rpId: string,
  removedIds: readonly Id[],
): Promise<ActionResult> {
  const { removalChainEntry, storeChain } = await import('./device-limit.ts');
  const read = await withOwnChain(engine, attempt, (ask, state) => storeChain(engine, ask, state));
  if (read === 'offline' || !read.ok) return failureFromRefusal(read);
  const chainEntry = removalChainEntry(engine, read.value, removedIds);
  if (chainEntry === undefined) return succeeded();
  const signed = await engine.platform.passkeys.authenticate({
    rpId,
    challenge: chainEntryHash(chainEntry),
    allow: [attempt.assertion.credential],
  });
  if (typeof signed === 'string') return failed(PASSKEY_FAILURES[signed]);
  const { credential, authData, clientData, sig } = signed;
  const sigs = [{ by: 'passkey' as const, credential, authData, clientData, sig }];
  const envelope = encodeEnvelope({ v: 1, link: chainEntry, sigs });
  const answer = await withOwnChain(engine, attempt, (ask, { ref }) =>
    ask({ type: 'statement', chain: 'user', ref, envelope }),
  );
  return answer === 'offline' || !answer.ok ? failureFromRefusal(answer) : succeeded();
}

/** Resolves without `expiry` if the account has reached a limit. */
async function addDevice(
  engine: FeatureContext,
  attempt: Attempt,
): Promise<Result<{ readonly user: Ref; readonly expiry?: number }> | 'offline'> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const done = await withOwnChain(engine, attempt, async (ask, state) => {
      const expiry = engine.session.nowMs() + attempt.lifeMs - EXPIRY_MARGIN_MS;
      const envelope = await deviceAdd(engine, state, attempt, expiry);
      const { ref } = state;
      const answer = await ask({ type: 'statement', chain: 'user', ref, envelope });
      if (answer === 'offline' || (!answer.ok && answer.code !== 'CHAIN_QUOTA')) return answer;
      await engine.chains.refreshUser(ref, ask);
      return { ok: true, value: { user: ref, ...(answer.ok && { expiry }) } };
    });
    if (done === 'offline' || done.ok || done.code !== 'CHAIN_CONFLICT') return done;
    await engine.session.backOff(tries);
  }
  return refuse('CHAIN_CONFLICT', 'every attempt conflicted with a link that was added first');
}

/** Opens a new socket for each step, because nodes close idle sockets and a prompt may have taken minutes. */
async function withOwnChain<T>(
  engine: FeatureContext,
  { certificate, assertion }: Attempt,
  run: (ask: Ask, state: UserState) => Promise<Result<T> | 'offline'>,
): Promise<Result<T> | 'offline'> {
  const { credential, authData, clientData, sig, userHandle: handle } = assertion;
  if (handle.length !== 32) return refuse('CHAIN_FOREIGN', 'the passkey belongs to another site');
  const connection = await openNodeConnection(engine.platform);
  if (connection === undefined) return 'offline';
  try {
    const ask: Ask = async (request) => {
      const answer = await connection.request(request);
      return answer === 'closed' ? 'offline' : answer;
    };
    const proof = { certificate, credential, authData, clientData, sig, handle };
    const shown = await ask({ type: 'enrol', ...proof });
    if (shown === 'offline' || !shown.ok) return shown;
    const state = await readOwnChain(engine, ask, shown.value, assertion);
    return state === 'offline' || !state.ok ? state : await run(ask, state.value);
  } finally {
    connection.close();
  }
}

/**
 * [CLI-5] The chain is accepted only if the user handle derived from its first entry equals the passkey's. Otherwise a
 * server could forge a chain that merely lists the person's passkey.
 */
export function readOwnChain(
  engine: Pick<FeatureContext, 'platform'>,
  ask: Ask,
  shown: ServerFrame,
  { credential, userHandle }: Pick<PasskeyAssertion, 'userHandle' | 'credential'>,
): Promise<Result<UserState> | 'offline'> {
  return readShownChain(engine, ask, shown, ({ credentials, handle }) => {
    if (!credentials.some(({ id }) => equalBytes(id, credential))) {
      return 'the chain does not list the passkey';
    }
    return equalBytes(handle, userHandle)
      ? undefined
      : "the chain does not match the authenticator's handle";
  });
}

/**
 * Verifies the account chain that a node sends to a device that is not signed in yet. The callback `foreign` returns
 * why the chain is not this person's, or undefined if it is.
 */
export async function readShownChain(
  engine: Pick<FeatureContext, 'platform'>,
  ask: Ask,
  shown: ServerFrame,
  foreign: (state: UserState) => string | undefined,
): Promise<Result<UserState> | 'offline'> {
  if (shown.type !== 'chain' || shown.chain !== 'user') {
    return refuse('PROTOCOL_MALFORMED', "the response does not contain the user's chain");
  }
  const chainEntries = await fetchChainEntries(ask, 'user', shown.ref, 0, shown);
  if (chainEntries === 'offline' || !chainEntries.ok) return chainEntries;
  const replay = replayUser(chainEntries.value);
  if (!replay.ok) return replay;
  const { state, checks } = replay.value;
  const reason = equalRefs(state.ref, shown.ref)
    ? foreign(state)
    : 'it is the chain of another user';
  if (reason !== undefined) return refuse('CHAIN_FOREIGN', reason);
  const { crypto } = engine.platform;
  const verdicts = await Promise.all(
    checks.map((check) =>
      check.kind === 'p256'
        ? crypto.verifyP256(check.point, check.message, check.signature)
        : crypto.verifyCose(check.key, check.message, check.signature),
    ),
  );
  return verdicts.every((verdict) => verdict)
    ? { ok: true, value: state }
    : refuse('CHAIN_SIGNATURE', 'a signature in the chain is invalid');
}

async function deviceAdd(
  engine: FeatureContext,
  state: UserState,
  { keys, certificate, capability, device, assertion }: Attempt,
  expiry: number,
): Promise<Bytes> {
  const statement = encodeCbor({
    v: 1,
    kind: 'device.add',
    user: state.ref,
    seq: state.seq + 1,
    prev: state.head,
    time: engine.session.nowMs(),
    device,
    capability,
    expiry,
    enrol: enrolmentChallenge(certificate),
  });
  const own = await engine.platform.keys.sign(keys, signInput('stmt', statement));
  const { credential, authData, clientData, sig } = assertion;
  const passkey = { by: 'passkey' as const, credential, authData, clientData, sig };
  return encodeEnvelope({ v: 1, link: statement, own, sigs: [{ ...passkey, enrol: certificate }] });
}
