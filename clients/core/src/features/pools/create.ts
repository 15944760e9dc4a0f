// Creates pools and invites.

import {
  chainEntryHash,
  DISPLAY_NAME_BYTES_MAX,
  EXPIRY_MARGIN_MS,
  encodeCbor,
  encodeInviteLink,
  fromHex,
  INVITE_DAYS_MAX,
  INVITE_LIFE_DEFAULT_MS,
  type InviteLink,
  PERSONAL_INVITE_LIFE_MAX_MS,
  poolRef,
  toHex,
  utf8,
} from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failureFromRefusal, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { withLimitExplained } from '../../engine/pool-limit.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import {
  ownAuthor,
  signStatement,
  submitPoolChainEntry,
} from '../../identity/submit-chain-entry.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { DAY_MS } from '../../pool/rules/rules.ts';
import type { Id } from '../../view/entries.ts';
import { failed, type InviteView } from './api.ts';

const TRIES_MAX = 3;

/** Until the name's record is written, the name is in `naming` under the pool's id, so that the view can show it. */
export async function createPool(
  engine: FeatureContext,
  name: string,
  salt = engine.platform.random.bytes(16),
  naming = new Map<string, string>(),
): Promise<ActionResult<{ readonly poolId: string }>> {
  const account = engine.account();
  if (account === undefined) return failed('AUTH_REQUIRED');
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const statement = encodeCbor({ v: 1, kind: 'pool.genesis', salt, author: ownAuthor(engine) });
    const envelope = await signStatement(engine, statement);
    const pool = poolRef(chainEntryHash(statement));
    const poolId = toHex(pool[1]);
    if (name !== '') naming.set(poolId, name);
    const request = { type: 'statement' as const, chain: 'pool' as const, ref: pool, envelope };
    const answer = await engine.session.request(request);
    if (answer === 'offline') return failed('OFFLINE');
    if (answer.ok) {
      const time = 'time' in answer.value ? answer.value.time : undefined;
      const logTime = time ?? engine.session.nowMs();
      await engine.chains.addAcceptedChainEntry('pool', pool, { envelope, time: logTime });
      const openPool = await engine.openPool(pool);
      if (name !== '') await openPool.write('pool', { v: 1, name });
      naming.delete(poolId);
      return succeeded({ poolId });
    }
    naming.delete(poolId);
    if (answer.code !== 'CHAIN_STALE')
      return withLimitExplained(engine, failureFromRefusal(answer));
    await engine.chains.refreshUser(account.user);
  }
  return failed('CHAIN_STALE');
}

/** An invite admits either the users with the given ids, for a year, or whoever has its link. */
type Invitees =
  | { readonly userIds: readonly Id[] }
  | { readonly uses?: number | undefined; readonly days?: number | undefined };

/** [CHAT-7] Fails for a private chat, which no third person may join. */
export async function createInvite(
  engine: FeatureContext,
  openPool: OpenPool,
  admitted: Invitees = {},
): Promise<ActionResult<InviteView>> {
  if (openPool.authors.chatPeople !== undefined) return failed('POOL_IS_CHAT');
  return signInvite(engine, openPool, admitted, 'member');
}

/**
 * Unlike `createInvite`, this function also invites into a private chat, in which case only the partner may be given
 * the link.
 */
export async function signInvite(
  engine: FeatureContext,
  openPool: OpenPool,
  admitted: Invitees,
  role: 'member' | 'owner',
): Promise<ActionResult<InviteView>> {
  const account = engine.account();
  if (account === undefined) return failed('AUTH_REQUIRED');
  const terms = termsOf(admitted);
  if (terms === undefined) return failed('INVITE_DAYS_REFUSED');
  const { priv, pub } = await engine.platform.crypto.createInviteKey();
  let [id, expiry] = ['', 0];
  const submitted = await submitPoolChainEntry(engine, openPool.ref, async (chain) => {
    const state = newestState(chain);
    const time = engine.session.nowMs();
    expiry = time + terms.lifeMs - EXPIRY_MARGIN_MS;
    const statement = encodeCbor({
      v: 1,
      kind: 'pool.invite',
      pool: openPool.ref,
      seq: state.seq + 1,
      prev: state.head,
      time,
      author: ownAuthor(engine),
      key: pub,
      role,
      ...terms.fields,
      expiry,
      approval: 0,
      ...(openPool.rules.current.history !== 'all' && { hides: 1 }),
    });
    id = toHex(chainEntryHash(statement));
    return { ok: true, value: await signStatement(engine, statement) };
  });
  if (submitted === 'offline') return failed('OFFLINE');
  if (!submitted.ok) return failureFromRefusal(submitted);
  const secret = { realm: account.realm, pool: openPool.ref, priv, pub };
  const urlOf = (link: InviteLink) =>
    `${engine.platform.sockets.origin}/#${encodeInviteLink(link)}`;
  return succeeded({
    id,
    link: urlOf({ v: 1, ...secret }),
    namedLink: urlOf({ v: 2, ...secret, ...namesIn(openPool) }),
    expiryMs: expiry,
  });
}

function termsOf(admitted: Invitees) {
  if ('userIds' in admitted) {
    const fields = { uses: admitted.userIds.length, for: admitted.userIds.map(fromHex) };
    return { fields, lifeMs: PERSONAL_INVITE_LIFE_MAX_MS };
  }
  const { uses = 1, days = INVITE_LIFE_DEFAULT_MS / DAY_MS } = admitted;
  const fits = Number.isInteger(days) && days > 0 && days <= INVITE_DAYS_MAX;
  return fits ? { fields: { uses }, lifeMs: days * DAY_MS } : undefined;
}

/**
 * Returns the names of the pool and the inviter for an invite link. If the inviter's alias in this pool is too long,
 * it is omitted. Their usual name is no substitute, because they may want to hide it in this pool.
 */
function namesIn(openPool: OpenPool): Pick<InviteLink, 'name' | 'by'> {
  const [pool, me] = [openPool.view(), openPool.people.person(openPool.userId)];
  const fits = utf8(me.name).length <= DISPLAY_NAME_BYTES_MAX;
  return {
    ...(!pool.hasInventedName && { name: pool.name }),
    ...(!me.hasInventedName && fits && { by: me.name }),
  };
}
