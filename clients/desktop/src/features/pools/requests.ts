// The requests that make and change pools.

import { INVITE_USES_MAX, map, oneOf, POOL_NAME_BYTES_MAX, uint } from '@rockpool/protocol';
import { poolWithId } from '../../agent/pool-facts.ts';
import {
  anyId,
  flag,
  noInput,
  request,
  requestTable,
  typedText,
  URL_CHARACTERS_MAX,
  unwrap,
} from '../../agent/request.ts';

const poolName = typedText(POOL_NAME_BYTES_MAX);
const member = { pool: anyId, user: anyId };

export const POOLS = requestTable({
  newPool: request(map({ name: poolName }), async ({ name }, { rockpool }) =>
    unwrap(await rockpool.createPool(name)),
  ),
  /** `invite` is the fragment of the link. */
  join: request(map({ invite: typedText(URL_CHARACTERS_MAX) }), async ({ invite }, { rockpool }) =>
    unwrap(await rockpool.acceptInvite(invite)),
  ),
  renamePool: request(map({ pool: anyId, name: poolName }), async ({ pool, name }, { rockpool }) =>
    unwrap(await rockpool.renamePool(pool, name)),
  ),
  invite: request(
    map({ pool: anyId, uses: uint(INVITE_USES_MAX) }),
    async ({ pool, uses }, { rockpool }) => {
      const { namedLink, ...invite } = unwrap(await rockpool.invite(pool, uses));
      return { ...invite, link: namedLink ?? invite.link };
    },
  ),
  withdraw: request(map({ pool: anyId, invite: anyId }), async ({ pool, invite }, { rockpool }) =>
    unwrap(await rockpool.withdrawInvite(pool, invite)),
  ),
  role: request(
    map({ ...member, role: oneOf('owner', 'member') }),
    async ({ pool, user, role }, { rockpool }) => unwrap(await rockpool.setRole(pool, user, role)),
  ),
  /** Removes another member, or lets this person leave. */
  endMembership: request(map(member), async ({ pool, user }, { rockpool }) =>
    unwrap(await rockpool.endMembership(pool, user)),
  ),
  keep: request(map({ pool: anyId, isKept: flag }), async ({ pool, isKept }, { rockpool }) =>
    unwrap(await rockpool.keepPool(pool, isKept)),
  ),
  /** Returns whether the server's always-on device offers itself. */
  hasServerAnchor: request(noInput, (_, { rockpool }) => rockpool.hasServerAnchor()),
  addServerAnchor: request(map({ pool: anyId }), async ({ pool }, { rockpool }) =>
    unwrap(await rockpool.addServerAnchor(pool)),
  ),
  /** Dismisses the reports about the devices of this member. */
  dismiss: request(map(member), async ({ pool, user }, { rockpool, view }) => {
    for (const { id, person } of poolWithId(view, pool).reports ?? []) {
      if (person.userId === user) unwrap(await rockpool.dismissReport(pool, id));
    }
  }),
});
