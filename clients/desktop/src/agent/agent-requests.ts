// Handles the requests that belong to no feature. The commands of all features use these requests to find pools,
// members and messages.

import type { ClientView } from '@rockpool/client-core';
import { ENGINE_ERRORS } from '@rockpool/client-core/for-commands';
import { MESSAGE_TEXT_BYTES_MAX, POOL_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import { map } from '@rockpool/protocol/schema';
import { AgentError } from '../platform/agent-errors.ts';
import { chooseRecipient } from './choose.ts';
import { messageOf } from './event-of.ts';
import { findPresent } from './find-messages.ts';
import type { Recipient } from './pool-facts.ts';
import { poolMembers, poolSummaries, poolSummary, poolWithId } from './pool-facts.ts';
import { warningInWords } from './pool-warnings.ts';
import type { RequestContext } from './request.ts';
import { anyId, noInput, request, requestTable, typedText } from './request.ts';
import { NAME_WAIT_MS } from './update-delay.ts';
import { versionWarning } from './version-warning.ts';
import { waitForView, waitForViewUpTo } from './wait-for-view.ts';

/** The wait is short, because `rockpool open` must also work offline. */
const SERVER_WAIT_MS = 2_000;
const BEHIND = ENGINE_ERRORS.SERVERS_BEHIND;

export interface AgentStatus {
  readonly server: 'connecting' | 'online' | 'offline';
  readonly node?: string;
  readonly pools: number;
  /** The problems that the person must act on, each with its remedy. */
  readonly warnings: readonly string[];
  /** Set if one of the warnings asks for an update of this device. */
  readonly needsUpdate?: true;
}

/**
 * A person chooses a pool by its name or id, or by a prefix of either. The name's length limit also covers an id, which
 * has 64 characters.
 */
export const typedChoice = typedText(POOL_NAME_BYTES_MAX);

export const AGENT = requestTable({
  status: request(noInput, (_, context) => agentStatus(context)),
  pools: request(noInput, (_, { view }) => poolSummaries(view)),
  pool: request(map({ choice: typedChoice }), async ({ choice }, context): Promise<Recipient> => {
    // A failed lookup is retried briefly, because a device that has just joined learns the names of its pools a moment
    // later.
    const found = await waitForViewUpTo(NAME_WAIT_MS, context, context.gone, (view) => {
      try {
        return recipientIn(view, choice);
      } catch (error) {
        if (view.pools.some(({ hasInventedName }) => hasInventedName)) return undefined;
        throw error;
      }
    });
    return found ?? recipientIn(context.rockpool.view(), choice);
  }),
  /** Returns the id of "My devices", whatever other pools are called. */
  ownPool: request(noInput, (_, { rockpool, gone }) =>
    waitForView(rockpool, gone, ({ ownPool }) => ownPool?.id),
  ),
  members: request(map({ pool: anyId }), ({ pool }, { view }) =>
    poolMembers(poolWithId(view, pool)),
  ),
  message: request(map({ message: anyId }, { pool: anyId }), async (choice, context) => {
    const { pool, entry } = await findPresent(context, choice);
    return messageOf(pool, entry, context.events);
  }),
});

function recipientIn(view: ClientView, choice: string): Recipient {
  const { pool, device } = chooseRecipient(view, choice);
  const own = pool === view.ownPool && { isOwn: true as const, ...(device && { device }) };
  return { ...poolSummary(pool), ...own };
}

/** Waits a moment for a server, because only a server can say that this device was removed. */
async function agentStatus({
  rockpool,
  clock,
  gone,
  ...context
}: RequestContext): Promise<AgentStatus> {
  const isSettled = ({ server }: ClientView) =>
    server.status !== 'connecting' || server.isDeviceUnknown || server.isBehind;
  await waitForViewUpTo(SERVER_WAIT_MS, { rockpool, clock }, gone, isSettled);
  const { server, me, pools } = rockpool.view();
  if (server.isDeviceUnknown || me?.isRemoved) throw new AgentError('AGENT_REMOVED');
  const ofPools = context.warnings();
  const { versionError } = server;
  const warnings = [
    versionError && (await versionWarning(versionError, context)),
    server.isBehind && `${BEHIND.message} ${BEHIND.remedy}`,
    me?.copyWarning,
    me?.cannotConnect,
    me?.signInWarning,
    ...ofPools.map(warningInWords),
  ];
  const needsUpdate =
    versionError?.code === 'CLIENT_OUTDATED' || ofPools.some((it) => it.needsUpdate);
  return {
    server: server.status,
    ...(server.node === undefined ? {} : { node: server.node }),
    pools: pools.length,
    warnings: warnings.filter((warning) => warning !== undefined),
    ...(needsUpdate && { needsUpdate }),
  };
}

/** Returns the text unchanged, or throws TEXT_TOO_LONG if it is too long for a message. */
export function checkedText(text: string): string {
  const isTooLong = typeof text === 'string' && Buffer.byteLength(text) > MESSAGE_TEXT_BYTES_MAX;
  if (isTooLong) throw new AgentError('TEXT_TOO_LONG');
  return text;
}
