// Joins a pool with an invite link: proves possession of the invite's key, previews the chain, signs the join
// with both keys, and verifies everything before the pool is shown.

import {
  encodeCbor,
  encodeEnvelope,
  equalBytes,
  type InviteLink,
  inviteProofBytes,
  POOL_MEMBERS_MAX,
  type Refusal,
  type Result,
  refuse,
  SOCKET_PROOF_LIFE_MAX_MS,
  type StoredChainEntry,
  signInput,
  toHex,
} from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { ActionResult } from '../../base/result.ts';
import { failureFromRefusal, reworded, succeeded } from '../../base/result.ts';
import { textIn } from '../../base/text/wording.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { withLimitExplained } from '../../engine/pool-limit.ts';
import { namesOfInvite } from '../../identity/arrival.ts';
import { fetchChainEntries } from '../../identity/chains/fetch-chain-entries.ts';
import { ownAuthor } from '../../identity/submit-chain-entry.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import { storedInviteKeysOf } from '../welcome/kept-links.ts';
import { failed } from './api.ts';
import { type InvitePreview, previewInvite } from './preview-invite.ts';
import { say } from './texts.ts';

const TRIES_MAX = 4;

/** Proves possession of the invite's key to the node, and reads the pool's chain. */
export async function proveInvite(
  engine: FeatureContext,
  connection: NodeConnection,
  invite: InviteLink,
): Promise<Result<InvitePreview & { readonly links: readonly StoredChainEntry[] }> | 'offline'> {
  const { hello } = connection;
  if (hello === undefined) return 'offline';
  if (!equalBytes(hello.realm, invite.realm)) {
    return refuse('CHAIN_UNKNOWN', 'the invite belongs to another cluster');
  }
  const { pool, pub, priv } = invite;
  const { crypto, sockets } = engine.platform;
  // The expiry counts from now and not from the time in `hello`, because the socket may have been open for days.
  const expiry = engine.session.nowMs() + SOCKET_PROOF_LIFE_MAX_MS / 2;
  const { realm, node, nonce } = hello;
  const proof = { realm, node, origin: sockets.origin, nonce, invite: pub, expiry };
  const sig = await crypto
    .signWithInviteKey(priv, pub, inviteProofBytes(proof))
    .catch(logOf(engine.platform, 'sign-in').warning('The key of an invite link is damaged.'));
  if (sig === undefined) return refuse('CHAIN_UNKNOWN', 'the key of the invite is damaged');
  const shown = await connection.request({ type: 'prove', pool, key: pub, expiry, sig });
  if (shown === 'closed') return 'offline';
  if (!shown.ok) return shown;
  const ask = async (request: Parameters<NodeConnection['request']>[0]) => {
    const answer = await connection.request(request);
    return answer === 'closed' ? ('offline' as const) : answer;
  };
  const chainEntries = await fetchChainEntries(ask, 'pool', pool, 0, shown.value);
  if (chainEntries === 'offline' || !chainEntries.ok) return chainEntries;
  const user = engine.account()?.user;
  const preview = previewInvite(chainEntries.value, invite, user, engine.session.nowMs());
  return preview.ok
    ? { ok: true, value: { ...preview.value, links: chainEntries.value } }
    : preview;
}

export async function joinPool(
  engine: FeatureContext,
  invite: InviteLink,
): Promise<ActionResult<{ readonly poolId: string }>> {
  let last: Refusal | 'offline' = 'offline';
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const connection = await engine.session.connection('auth');
    if (connection === undefined) return failed('OFFLINE');
    const preview = await proveInvite(engine, connection, invite);
    if (preview !== 'offline' && preview.ok) {
      if (preview.value.isMember) return openJoinedPool(engine, invite);
      const envelope = await joinEnvelope(engine, invite, preview.value);
      const { pool } = invite;
      await storedInviteKeysOf(engine).keep(invite);
      const answer = await connection.request({
        type: 'statement',
        chain: 'pool',
        ref: pool,
        envelope,
      });
      if (answer !== 'closed' && answer.ok) return openJoinedPool(engine, invite);
      last = answer === 'closed' ? 'offline' : answer;
    } else {
      last = preview;
    }
    if (last !== 'offline' && !RETRYABLE.has(last.code)) {
      // This person may already have used the invite, either on another device or in an attempt whose response was
      // lost.
      const opened = await openJoinedPool(engine, invite, tries === 0 ? 1 : TRIES_MAX);
      if (opened.ok) return opened;
      storedInviteKeysOf(engine).forget(toHex(invite.pool[1]));
      if (preview === 'offline' || !preview.ok) return withInviter(inviteRefused(last), invite);
      // A full pool and the person's own limit on pools give the same error code. The latter is certain only if the
      // chain has too few entries for the pool to have POOL_MEMBERS_MAX members.
      const mayBeFull = preview.value.links.length > POOL_MEMBERS_MAX;
      return mayBeFull
        ? failureFromRefusal(last)
        : withLimitExplained(engine, failureFromRefusal(last));
    }
    const account = engine.account();
    if (account !== undefined) await engine.chains.refreshUser(account.user);
    await engine.session.backOff(tries);
  }
  return failureFromRefusal(last);
}

/**
 * Turns a refusal from `proveInvite` into a message for a person who opened an invite link. The default texts do not
 * mention invites.
 */
export function inviteRefused(refusal: Refusal | 'offline'): ReturnType<typeof failed> {
  const failure = failureFromRefusal(refusal);
  const { code } = failure.error;
  if (code !== 'CHAIN_UNKNOWN' && code !== 'CHAIN_EXPIRED') return failure;
  const ended = failed('INVITE_ENDED').error;
  const message = code === 'CHAIN_EXPIRED' ? say('inviteExpired') : textIn(ended, 'message');
  return reworded(failure, { message, remedy: textIn(ended, 'remedy') });
}

/** Tells the person whom to ask for a new link, if the invite has ended and its link contains the inviter's name. */
export function withInviter(
  failure: ReturnType<typeof failed>,
  invite: InviteLink,
): ReturnType<typeof failed> {
  const name = namesOfInvite(invite)?.by;
  if (name === undefined || !INVITE_ENDED_CODES.includes(failure.error.code)) return failure;
  return reworded(failure, { remedy: say('askInviter', { name }) });
}

const INVITE_ENDED_CODES = ['INVITE_ENDED', 'CHAIN_UNKNOWN', 'CHAIN_EXPIRED', 'CHAIN_USED'];

const RETRYABLE: ReadonlySet<string> = new Set([
  'CHAIN_CONFLICT',
  'CHAIN_STALE',
  'CLUSTER_UNAVAILABLE',
  'CLUSTER_TIMEOUT',
  'LIMIT_RATE',
]);

async function joinEnvelope(
  engine: FeatureContext,
  invite: InviteLink,
  { head, invite: hash }: InvitePreview,
) {
  const author = ownAuthor(engine);
  const statement = encodeCbor({
    v: 1,
    kind: 'pool.join',
    pool: invite.pool,
    seq: head[0] + 1,
    prev: head[1],
    time: engine.session.nowMs(),
    author,
    invite: hash,
  });
  const message = signInput('stmt', statement);
  const { crypto } = engine.platform;
  const byInvite = await crypto.signWithInviteKey(invite.priv, invite.pub, message);
  const byDevice = await engine.sign(message);
  return encodeEnvelope({
    v: 1,
    link: statement,
    sigs: [
      { by: 'invite', sig: byInvite },
      { by: 'device', device: author.device, sig: byDevice },
    ],
  });
}

/** Runs after the join was accepted. Reads and verifies the pool's whole chain and its authors' chains, and opens the pool. */
async function openJoinedPool(
  engine: FeatureContext,
  { pool }: InviteLink,
  triesMax = TRIES_MAX,
): Promise<ActionResult<{ readonly poolId: string }>> {
  let last: Awaited<ReturnType<FeatureContext['chains']['refreshPool']>> = 'offline';
  for (let tries = 0; tries < triesMax; tries++) {
    last = await engine.chains.refreshPool(pool);
    if (last === 'ok') {
      const openPool = await engine.openPool(pool);
      if (openPool.isMember) return succeeded({ poolId: toHex(pool[1]) });
    }
    await engine.session.backOff(tries);
  }
  return typeof last === 'string' ? failed('OFFLINE') : failureFromRefusal(last);
}
