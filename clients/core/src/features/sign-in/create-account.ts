// Creates an account. This device creates the keys, the WebAuthn user handle and challenge, and the first chain entry
// (the genesis); the node only provides a nonce. A first-admin token or an invite's key authorizes the sign-up.

import {
  admitInput,
  type Bytes,
  chainEntryHash,
  DEVICE_LIFE_MAX_MS,
  deviceId,
  EXPIRY_MARGIN_MS,
  encodeCbor,
  encodeEnvelope,
  friendlyName,
  type InviteLink,
  type Result,
  registrationChallenge,
  type ServerFrame,
  signInput,
  toHex,
  userHandle,
  userRef,
} from '@rockpool/protocol';
import type { KeyPair, PasskeyRegistration } from '../../base/ports.ts';
import type { ActionResult } from '../../base/result.ts';
import { failed, failureFromRefusal, reworded, succeeded } from '../../base/result.ts';
import { joined, textIn } from '../../base/text/wording.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { type Account, saveProfile } from '../../identity/account.ts';
import { PASSKEY_FAILURES } from '../../identity/passkey-failures.ts';
import { openerSalt, PRF_INPUT, wrapOpener } from '../../identity/person/opener.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import { say } from './texts.ts';

export type Admission =
  | { readonly by: 'token'; readonly token: Bytes }
  | { readonly by: 'invite'; readonly invite: InviteLink }
  /** This case is for servers that let everybody create an account. */
  | { readonly by: 'nobody' };

export interface AccountChoices {
  /** If the name is empty, a name is generated. */
  readonly name: string;
  readonly isRestorable: boolean;
}

const REGISTER_TRIES_MAX = 3;

/**
 * The keys and the salt of an account that is being created. They determine the WebAuthn user handle, so a retry with
 * the same draft makes the authenticator replace the first attempt's passkey instead of adding another.
 */
interface AccountDraft {
  readonly keys: string;
  readonly points: { readonly sign: Bytes; readonly ecdh: Bytes };
  readonly salt: Bytes;
  /**
   * [PER-6] The key pair with which the first passkey decrypts the person's backup. The salt is a hash of its public
   * key, so the signed genesis also authenticates this pair.
   */
  readonly opener?: KeyPair;
}

/**
 * Keeps the drafts of attempts that created a passkey but no account. The next attempt reuses the draft, so that its
 * passkey replaces the unused passkey.
 */
const unusedDrafts = new WeakMap<FeatureContext, AccountDraft>();

export async function createDraft(
  { platform }: FeatureContext,
  isRestorable: boolean,
): Promise<AccountDraft> {
  const keys = `device-${toHex(platform.random.bytes(8))}`;
  const points = await platform.keys.create(keys);
  if (!isRestorable) return { keys, points, salt: platform.random.bytes(16) };
  const opener = await platform.crypto.createInviteKey();
  return { keys, points, salt: openerSalt(opener.pub), opener };
}

/** The passkey signs the nonce of this socket, so the connection must stay open during the prompt. */
export async function createAccount(
  engine: FeatureContext,
  connection: NodeConnection,
  admission: Admission,
  { name, isRestorable }: AccountChoices,
): Promise<ActionResult> {
  const { platform, session } = engine;
  const { hello } = connection;
  if (hello === undefined) return failed('OFFLINE');
  const draft = unusedDrafts.get(engine) ?? (await createDraft(engine, isRestorable));
  const { keys, points, salt } = draft;
  const handle = userHandle(points.sign, salt);
  const me = { ...friendlyName(handle), ...(name !== '' && { name }) };
  const registration = await platform.passkeys.register({
    rpId: hello.rpId,
    challenge: registrationChallenge(hello.nonce, handle),
    userHandle: handle,
    userName: me.name,
    ...(isRestorable && { prf: PRF_INPUT }),
  });
  if (typeof registration === 'string') {
    if (!unusedDrafts.has(engine)) await platform.keys.remove(keys);
    return failed(PASSKEY_FAILURES[registration]);
  }
  unusedDrafts.delete(engine);
  const credential = { id: registration.credential, key: registration.coseKey, rpId: hello.rpId };
  const { account, genesis } = await signGenesis(engine, hello.realm, draft, credential);
  const { attestation, clientData } = registration;
  const request = {
    type: 'register' as const,
    genesis,
    attestation,
    clientData,
    ...(await admissionFields(engine, admission, hello.realm, handle)),
  };
  const wasOpen = !connection.ended;
  const answer = await requestWithRetries(engine, connection, request);
  if (answer === 'closed' || !answer.ok) {
    const refused = failureFromRefusal(answer === 'closed' ? 'offline' : answer);
    const mayHaveSucceeded = answer === 'closed' ? wasOpen : RETRYABLE.has(answer.code);
    if (!mayHaveSucceeded) return keepDraft(engine, draft, me.name, refused);
    // The node may have stopped after it created the account, so another node is asked.
    if (!(await engine.auth.isKnownDevice(account))) return refused;
  }
  const time = answer !== 'closed' && answer.ok && 'time' in answer.value && answer.value.time;
  const logTime = time || session.nowMs();
  await engine.chains.addAcceptedChainEntry('user', account.user, {
    envelope: genesis,
    time: logTime,
  });
  // The authenticator lists the account under this name, so the profile starts with the same name.
  await saveProfile(engine.writer, me);
  await engine.auth.adoptAccount(account, isRestorable ? secretsOf(draft, registration) : {});
  return succeeded();
}

export async function signGenesis(
  { platform, session }: FeatureContext,
  realm: Bytes,
  { keys, points, salt }: AccountDraft,
  credential: { readonly id: Bytes; readonly key: Bytes; readonly rpId: string },
): Promise<{ readonly account: Account; readonly genesis: Bytes }> {
  const expiry = session.nowMs() + DEVICE_LIFE_MAX_MS - EXPIRY_MARGIN_MS;
  const statement = encodeCbor({
    v: 1,
    kind: 'user.genesis',
    salt,
    credential: { ...credential, origins: [platform.sockets.origin] },
    device: { ...points, kind: platform.deviceKind },
    expiry,
    policy: 0,
  });
  const device = deviceId(points.sign);
  const sig = await platform.keys.sign(keys, signInput('stmt', statement));
  const genesis = encodeEnvelope({ v: 1, link: statement, sigs: [{ by: 'device', device, sig }] });
  const user = userRef(userHandle(points.sign, salt), chainEntryHash(statement));
  return { account: { realm, user, device, keys, expiry }, genesis };
}

function secretsOf({ opener }: AccountDraft, { credential, secret }: PasskeyRegistration) {
  return { firstOpeners: opener && secret ? [wrapOpener(opener, { credential, secret })] : [] };
}

/** Keeps the draft, and tells the person what to do with the unused passkey. */
function keepDraft(
  engine: FeatureContext,
  draft: AccountDraft,
  name: string,
  failure: ReturnType<typeof failed>,
): ActionResult {
  unusedDrafts.set(engine, draft);
  const remedy = joined(textIn(failure.error, 'remedy'), say('unusedPasskey', { name }));
  return reworded(failure, { remedy });
}

export async function admissionFields(
  engine: FeatureContext,
  admission: Admission,
  realm: Bytes,
  handle: Bytes,
) {
  if (admission.by === 'token') return { token: admission.token };
  if (admission.by === 'nobody') return {};
  const { pool, priv, pub } = admission.invite;
  const { crypto } = engine.platform;
  const sig = await crypto.signWithInviteKey(priv, pub, admitInput(realm, handle));
  return { admission: { pool, key: pub, sig } };
}

/** The nonce is valid on this socket only, so retries use the same connection. */
export async function requestWithRetries(
  engine: FeatureContext,
  connection: NodeConnection,
  request: Parameters<NodeConnection['request']>[0],
): Promise<Result<ServerFrame> | 'closed'> {
  let answer = await connection.request(request);
  for (let tries = 1; tries < REGISTER_TRIES_MAX; tries++) {
    if (answer === 'closed' || answer.ok || !RETRYABLE.has(answer.code)) return answer;
    await engine.session.backOff(tries);
    answer = await connection.request(request);
  }
  return answer;
}

const RETRYABLE: ReadonlySet<string> = new Set(['CLUSTER_TIMEOUT', 'CLUSTER_UNAVAILABLE']);
