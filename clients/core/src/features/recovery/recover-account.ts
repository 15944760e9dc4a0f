// Signs in on this device with the paper key, for a person who has lost every passkey. A new passkey is added before
// the device is, so that the person can sign in with that passkey if a later step fails.

import {
  type Bytes,
  DEVICE_LIFE_MAX_MS,
  deviceId,
  EXPIRY_MARGIN_MS,
  encodeCbor,
  encodeEnvelope,
  equalBytes,
  paperKeyHash,
  paperProofBytes,
  type Refusal,
  type Result,
  readPaperText,
  SOCKET_PROOF_LIFE_MAX_MS,
  signInput,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failureFromRefusal, reworded, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { encodeDeviceAdd } from '../../identity/pairing/device-add-statement.ts';
import { type PaperKey, paperKeyOf, signByPaperKey } from '../../identity/paper-signer.ts';
import type { PrfPromptResult } from '../../identity/person/opener.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import type { Ask } from '../../net/session/node-request.ts';
import { openNodeConnection } from '../../net/session/open-node-connection.ts';
import type { Id } from '../../view/entries.ts';
import type { NewPasskey } from '../account/api.ts';
import { registerPasskey } from '../account/change-account.ts';
import { tryNewPasskey } from '../restore/trials.ts';
import { limitFailure, removalChainEntry, storeChain } from '../sign-in/device-limit.ts';
import { readShownChain } from '../sign-in/passkey-sign-in.ts';
import { failed } from './api.ts';
import { say } from './texts.ts';

const TRIES_MAX = 3;

/**
 * Remembers the result of asking the new passkey for its PRF secret. If adding the device fails, the retry can use that
 * result without another prompt.
 */
const newPasskeyResults = new WeakMap<FeatureContext, PrfPromptResult | undefined>();

/** With `makesPasskey`, the account also gets a new passkey in an authenticator that the person chooses. */
export async function recoverAccount(
  engine: FeatureContext,
  typed: string,
  makesPasskey: boolean,
  removedIds: readonly Id[],
): Promise<ActionResult> {
  const secret = readPaperText(typed);
  if (!secret.ok) return mistyped(secret);
  const hello = (await engine.session.connection('hello'))?.hello;
  if (hello === undefined) return failed('OFFLINE');
  const paper = paperKeyOf(engine.platform.crypto, secret.value);
  if (makesPasskey) {
    // The account is found first, so that the person is not prompted for a passkey in vain.
    const found = await withAccount(engine, paper, async (_, state) => ({
      ok: true,
      value: state,
    }));
    if (found === 'offline' || !found.ok) return failureFromRefusal(found);
    const made = await registerPasskey(engine, hello.rpId, found.value);
    if (!made.ok) return made;
    const added = await submit(engine, paper, (state) =>
      passkeyChainEntry(engine, paper, state, made.value),
    );
    if (added === 'offline' || !added.ok) return refused(engine, paper, added);
    newPasskeyResults.set(engine, await tryNewPasskey(engine, made.value));
  }
  const removed = removedIds.length > 0 && (await remove(engine, paper, removedIds));
  if (removed && (removed === 'offline' || !removed.ok)) return failureFromRefusal(removed);
  return addThisDevice(engine, paper, hello.realm);
}

/** [CLI-42] Removes the devices that the person has chosen, to make room for this one under the device limit. */
function remove(engine: FeatureContext, paper: PaperKey, removedIds: readonly Id[]) {
  return withAccount(engine, paper, async (ask, state) => {
    const read = await storeChain(engine, ask, state);
    if (read === 'offline' || !read.ok) return read;
    const chainEntry = removalChainEntry(engine, state, removedIds);
    if (chainEntry === undefined) return { ok: true, value: state };
    const envelope = encodeEnvelope({
      v: 1,
      link: chainEntry,
      sigs: [await signByPaperKey(paper, chainEntry)],
    });
    const answer = await ask({ type: 'statement', chain: 'user', ref: state.ref, envelope });
    return answer === 'offline' || !answer.ok ? answer : { ok: true, value: state };
  });
}

/** Turns a node's refusal into a failure. If the account has reached a limit, the failure says which. */
async function refused(
  engine: FeatureContext,
  paper: PaperKey,
  refusal: Refusal | 'offline',
): Promise<ActionResult> {
  if (refusal === 'offline' || refusal.code !== 'CHAIN_QUOTA') return failureFromRefusal(refusal);
  const found = await withAccount(engine, paper, (ask, state) => storeChain(engine, ask, state));
  return found === 'offline' || !found.ok
    ? failureFromRefusal(found)
    : limitFailure(engine, found.value.ref);
}

function mistyped({ detail }: Refusal): ActionResult {
  return reworded(failed('PAPER_KEY_MISTYPED'), { message: say('paperKeyMistyped', { detail }) });
}

async function passkeyChainEntry(
  { session }: FeatureContext,
  paper: PaperKey,
  { ref: user, seq, head: prev }: UserState,
  add: NewPasskey,
): Promise<Bytes> {
  const place = { v: 1, kind: 'user.change', user, seq: seq + 1, prev, time: session.nowMs() };
  const chainEntry = encodeCbor({ ...place, add });
  return encodeEnvelope({
    v: 1,
    link: chainEntry,
    sigs: [await signByPaperKey(paper, chainEntry)],
  });
}

async function addThisDevice(
  engine: FeatureContext,
  paper: PaperKey,
  realm: Bytes,
): Promise<ActionResult> {
  const { platform, session } = engine;
  const keys = `device-${toHex(platform.random.bytes(8))}`;
  const points = await platform.keys.create(keys);
  const device = { ...points, kind: platform.deviceKind };
  const nowMs = session.nowMs();
  const added = await submit(engine, paper, async (state) => {
    const chainEntry = encodeDeviceAdd(state, device, nowMs);
    const own = await platform.keys.sign(keys, signInput('stmt', chainEntry));
    return encodeEnvelope({
      v: 1,
      link: chainEntry,
      own,
      sigs: [await signByPaperKey(paper, chainEntry)],
    });
  });
  if (added === 'offline' || !added.ok) {
    await platform.keys.remove(keys);
    return refused(engine, paper, added);
  }
  const expiry = nowMs + DEVICE_LIFE_MAX_MS - EXPIRY_MARGIN_MS;
  const id = deviceId(points.sign);
  const account = { realm, user: added.value.ref, device: id, keys, expiry };
  const [paperKey, trial] = [{ priv: paper.priv, pub: paper.point }, newPasskeyResults.get(engine)];
  newPasskeyResults.delete(engine);
  await engine.auth.adoptAccount(account, { paperKey, ...(trial && { trial }) });
  return succeeded();
}

/** Adds the next entry to the account's chain. If another entry came first, the entry is built again. */
async function submit(
  engine: FeatureContext,
  paper: PaperKey,
  build: (state: UserState) => Promise<Bytes>,
): Promise<Result<UserState> | 'offline'> {
  let last: Result<UserState> | 'offline' = 'offline';
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    last = await withAccount(engine, paper, async (ask, state) => {
      const { ref } = state;
      const envelope = await build(state);
      const answer = await ask({ type: 'statement', chain: 'user', ref, envelope });
      if (answer === 'offline' || !answer.ok) return answer;
      await engine.chains.refreshUser(ref, ask);
      return { ok: true, value: state };
    });
    if (last === 'offline' || last.ok || last.code !== 'CHAIN_CONFLICT') return last;
    await engine.session.backOff(tries);
  }
  return last;
}

/** Opens a new socket for each step, because nodes close idle sockets, and a passkey prompt may take minutes. */
async function withAccount(
  engine: FeatureContext,
  paper: PaperKey,
  run: (ask: Ask, state: UserState) => Promise<Result<UserState> | 'offline'>,
): Promise<Result<UserState> | 'offline'> {
  const connection = await openNodeConnection(engine.platform);
  if (connection === undefined) return 'offline';
  try {
    const ask: Ask = async (request) => {
      const answer = await connection.request(request);
      return answer === 'closed' ? 'offline' : answer;
    };
    const state = await findAccount(engine, connection, ask, paper);
    return state === 'offline' || !state.ok ? state : await run(ask, state.value);
  } finally {
    connection.close();
  }
}

/**
 * [CLI-17] Fetches the paper key's account. The key must have signed the chain entry that adds it, or else a malicious
 * server could present an account of its own that lists the key.
 */
async function findAccount(
  engine: FeatureContext,
  { hello }: NodeConnection,
  ask: Ask,
  { point, sign }: PaperKey,
): Promise<Result<UserState> | 'offline'> {
  if (hello === undefined) return 'offline';
  const { realm, node, nonce, time } = hello;
  const expiry = time + SOCKET_PROOF_LIFE_MAX_MS / 2;
  const { origin } = engine.platform.sockets;
  const sig = await sign(paperProofBytes({ realm, node, origin, nonce, paper: point, expiry }));
  const shown = await ask({ type: 'recover', key: point, expiry, sig });
  if (shown === 'offline' || !shown.ok) return shown;
  const hash = paperKeyHash(point);
  return readShownChain(engine, ask, shown.value, ({ recovery, recoverySeq }) =>
    recovery !== undefined && recoverySeq !== undefined && equalBytes(recovery, hash)
      ? undefined
      : 'the paper key has not signed in this chain',
  );
}
