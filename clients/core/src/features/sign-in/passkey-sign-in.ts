// Signs in on another device with one prompt. The passkey signs the hash of a certificate that this device
// created, and the same assertion adds the device to the account's chain. Nothing from a server is ever
// signed, and the chain that a server sends must match the authenticator's handle.

import {
  type Bytes,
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
  type Refusal,
  type Result,
  refuse,
  replayUser,
  type ServerFrame,
  signInput,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import type { PasskeyAssertion } from '../../base/ports.ts';
import type { ActionResult } from '../../base/result.ts';
import { failed, failedBy, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { fetchLinks } from '../../identity/chains/fetch-links.ts';
import { PASSKEY_FAILURES } from '../../identity/passkey-failures.ts';
import { PRF_INPUT } from '../../identity/person/opener.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import type { Ask } from '../../net/session/node-request.ts';
import { openNodeConnection } from '../../net/session/open-node-connection.ts';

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

/** With `lifeMs`, this device is temporary: it can add no other device and no pool, and ends by itself. */
export async function signInWithPasskey(
  engine: FeatureContext,
  lifeMs?: number,
): Promise<ActionResult> {
  const { platform, session } = engine;
  const hello = (await session.connection('hello'))?.hello;
  if (hello === undefined) return failed('OFFLINE');
  const keys = `device-${toHex(platform.random.bytes(8))}`;
  const points = await platform.keys.create(keys);
  const device = { ...points, kind: platform.deviceKind };
  const capability = lifeMs === undefined ? 'full' : 'temporary';
  const certificate = encodeEnrolment({
    v: 1,
    kind: 'enrol',
    device,
    capability,
    expiry: session.nowMs() + ENROLMENT_LIFE_MAX_MS - EXPIRY_MARGIN_MS,
  });
  const assertion = await platform.passkeys.authenticate({
    rpId: hello.rpId,
    challenge: enrolmentChallenge(certificate),
    ...(capability === 'full' && { prf: PRF_INPUT }),
  });
  if (typeof assertion === 'string') {
    await platform.keys.remove(keys);
    return failed(PASSKEY_FAILURES[assertion]);
  }
  const added = {
    keys,
    certificate,
    capability,
    device,
    lifeMs: lifeMs ?? DEVICE_LIFE_MAX_MS,
  } as const;
  // Open a new socket: nodes close idle ones, and the prompt may have taken minutes.
  const connection = await openNodeConnection(platform);
  const done =
    connection === undefined ? 'offline' : await enrol(engine, connection, added, assertion);
  connection?.close();
  if (done === 'offline') return failed('OFFLINE');
  if (!done.ok) {
    await platform.keys.remove(keys);
    return failedBy(done);
  }
  const { user, expiry } = done.value;
  const { credential, secret } = assertion;
  const account = { realm: hello.realm, user, device: deviceId(points.sign), keys, expiry };
  const secrets = secret ? { passkey: { credential, secret } } : { trial: { credential } };
  await engine.adoptAccount(account, capability === 'full' ? secrets : {});
  return succeeded();
}

async function enrol(
  engine: FeatureContext,
  connection: NodeConnection,
  added: NewDevice,
  assertion: PasskeyAssertion,
): Promise<Result<{ readonly user: Ref; readonly expiry: number }> | 'offline'> {
  const ask: Ask = async (request) => {
    const answer = await connection.request(request);
    return answer === 'closed' ? 'offline' : answer;
  };
  const { credential, authData, clientData, sig, userHandle: handle } = assertion;
  if (handle.length !== 32) return refuse('CHAIN_FOREIGN', 'the passkey belongs to another site');
  const { certificate } = added;
  const proof = { certificate, credential, authData, clientData, sig, handle };
  let last: Refusal = refuse(
    'CHAIN_CONFLICT',
    'every attempt conflicted with a link that was added first',
  );
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const shown = await ask({ type: 'enrol', ...proof });
    if (shown === 'offline' || !shown.ok) return shown;
    const state = await readOwnChain(engine, ask, shown.value, assertion);
    if (state === 'offline' || !state.ok) return state;
    const expiry = engine.session.nowMs() + added.lifeMs - EXPIRY_MARGIN_MS;
    const envelope = await deviceAdd(engine, state.value, added, assertion, expiry);
    const { ref } = state.value;
    const answer = await ask({ type: 'statement', chain: 'user', ref, envelope });
    if (answer === 'offline') return answer;
    if (answer.ok) {
      await engine.chains.refreshUser(ref, ask);
      return { ok: true, value: { user: ref, expiry } };
    }
    if (answer.code !== 'CHAIN_CONFLICT') return answer;
    last = answer;
    await engine.session.backOff(tries);
  }
  return last;
}

/**
 * [CLI-5] The chain is accepted only if its genesis yields the handle that the authenticator returned. A
 * chain that a server made and that merely lists the person's credential is refused.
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

/** Verifies the user's chain that a node shows to a device without an account. `foreign` says why it is not this person's. */
export async function readShownChain(
  engine: Pick<FeatureContext, 'platform'>,
  ask: Ask,
  shown: ServerFrame,
  foreign: (state: UserState) => string | undefined,
): Promise<Result<UserState> | 'offline'> {
  if (shown.type !== 'chain' || shown.chain !== 'user') {
    return refuse('PROTOCOL_MALFORMED', "the response does not contain the user's chain");
  }
  const links = await fetchLinks(ask, 'user', shown.ref, 0, shown);
  if (links === 'offline' || !links.ok) return links;
  const replay = replayUser(links.value);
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
  { keys, certificate, capability, device }: NewDevice,
  assertion: PasskeyAssertion,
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
