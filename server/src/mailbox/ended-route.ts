// [BKP-18] Serves the route on which a node tells a mailbox which pools and accounts have ended (are deserted or
// deleted), so that their backups can be erased. An id that the node does not know counts as not ended, because the
// cluster may have been restored from an earlier day.

import { ClusterError } from '@rockpool/cluster';
import {
  type Bytes,
  CLOCK_SKEW_MAX_MS,
  type PoolState,
  poolRef,
  type Ref,
  toHex,
} from '@rockpool/protocol';
import type { FastifyInstance } from 'fastify';
import type { CommandContext } from '../commands/command-context.ts';
import { accountPages } from '../control/accounts-control.ts';
import { sendError } from '../http/error-answer.ts';
import { ENDED_BYTES_MAX, ENDED_PATH, endedSchema } from '../node-messages/ended-backups.ts';
import { isMailboxToken } from '../node-messages/mailbox-heartbeat.ts';
import { acceptOnlyCbor, readBody, sendCbor } from '../push/cbor-routes.ts';

/** The list of all accounts is cached for this long, because a mailbox needs many requests to ask about all backups. */
const SLOTS_CACHE_MS = 600_000;
const BARRIER_TIMEOUT_MS = 2_000;

interface Deps {
  readonly commands: CommandContext;
  readonly secret: string | undefined;
}

export async function endedRoute(app: FastifyInstance, deps: Deps): Promise<void> {
  const { commands, secret } = deps;
  let slots: Promise<ReadonlyMap<string, number>> | undefined;
  const hasEnded = async (id: Bytes) => {
    const pool = await commands.view.pool(poolRef(id));
    if (pool !== undefined) {
      if (!(await isDeserted(commands, pool))) return false;
      // A lagging node may have missed a new member, so the pool is read again after a Raft read barrier. Accounts need
      // no barrier, because a deleted account never comes back.
      await commands.cluster.barrier(pool.ref[0], { timeoutMs: BARRIER_TIMEOUT_MS });
      return isDeserted(commands, (await commands.view.pool(pool.ref)) ?? pool);
    }
    slots ??= slotsOfUsers(commands).finally(() => {
      setTimeout(() => {
        slots = undefined;
      }, SLOTS_CACHE_MS).unref();
    });
    const slot = (await slots).get(toHex(id));
    return slot !== undefined && isGone(commands, [slot, id]);
  };
  acceptOnlyCbor(app);
  app.post(ENDED_PATH, { bodyLimit: ENDED_BYTES_MAX }, async (request, reply) => {
    if (!isMailboxToken(request.headers.authorization, secret)) return reply.code(403).send();
    const asked = readBody(request, endedSchema);
    if (!asked.ok) return sendError(reply, 'PROTOCOL_MALFORMED');
    const all = new Map(asked.value.ids.map((id) => [toHex(id), id]));
    const ids: Bytes[] = [];
    try {
      for (const id of all.values()) if (await hasEnded(id)) ids.push(id);
    } catch (error) {
      // Without a Raft majority, the remaining ids count as not ended. The mailbox asks about them again later.
      if (!(error instanceof ClusterError)) throw error;
    }
    return sendCbor(reply, { ids });
  });
}

/** Maps user ids in hex to slots. Unlike a pool id, a user id does not reveal its slot. */
async function slotsOfUsers(commands: CommandContext): Promise<ReadonlyMap<string, number>> {
  const slots = new Map<string, number>();
  for await (const users of accountPages(commands))
    for (const [slot, id] of users) slots.set(toHex(id), slot);
  return slots;
}

async function isGone({ view }: CommandContext, user: Ref): Promise<boolean> {
  if ((await view.account(user)).deleted) return true;
  // After a cluster restore, devices may have sent a fork of the chain that replaces the entry that closed the account.
  return (await view.user(user))?.credentials.length === 0 && !(await view.branches(user));
}

async function isDeserted(commands: CommandContext, pool: PoolState): Promise<boolean> {
  const { view, nowMs } = commands;
  const earliestMs = nowMs() - CLOCK_SKEW_MAX_MS;
  if (pool.invites.some(({ expiry, usesLeft }) => usesLeft > 0 && expiry > earliestMs))
    return false;
  for (const { user } of pool.members) if (!(await isGone(commands, user))) return false;
  // A chain entry that was lost in a restore may still add a member.
  return (await view.graceEndMs()) === undefined && !(await view.branches(pool.ref));
}
