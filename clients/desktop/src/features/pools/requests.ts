// Defines the requests that create and change pools.

import { INVITE_DAYS_MAX, INVITE_USES_MAX, POOL_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import { map, oneOf, uint } from '@rockpool/protocol/schema';
import { poolWithId } from '../../agent/pool-facts.ts';
import {
  anyId,
  flag,
  noInput,
  passOn,
  request,
  requestTable,
  typedText,
  URL_CHARACTERS_MAX,
  unwrap,
} from '../../agent/request.ts';

const poolName = typedText(POOL_NAME_BYTES_MAX);

export const POOLS = requestTable({
  newPool: passOn('createPool', ['name', poolName]),
  /** `invite` is the fragment of the invite link. */
  join: passOn('acceptInvite', ['invite', typedText(URL_CHARACTERS_MAX)]),
  renamePool: passOn('renamePool', ['pool', anyId], ['name', poolName]),
  invite: request(
    map({ pool: anyId, uses: uint(INVITE_USES_MAX) }, { days: uint(INVITE_DAYS_MAX) }),
    async ({ pool, uses, days }, { rockpool }) => {
      const { namedLink, ...invite } = unwrap(await rockpool.invite(pool, uses, days));
      return { ...invite, link: namedLink };
    },
  ),
  withdraw: passOn('withdrawInvite', ['pool', anyId], ['invite', anyId]),
  role: passOn('setRole', ['pool', anyId], ['user', anyId], ['role', oneOf('owner', 'member')]),
  /** Removes another member, or lets this person leave. */
  endMembership: passOn('endMembership', ['pool', anyId], ['user', anyId]),
  removeWithMessages: passOn('removeWithMessages', ['pool', anyId], ['user', anyId]),
  silence: passOn('setSilenced', ['pool', anyId], ['user', anyId], ['isSilenced', flag]),
  keep: passOn('keepPool', ['pool', anyId], ['isKept', flag]),
  startChat: passOn('startChat', ['pool', anyId], ['user', anyId]),
  /** Returns true if the server's operator offers an always-on device. */
  hasServerAnchor: request(noInput, (_, { rockpool }) => rockpool.hasServerAnchor()),
  addServerAnchor: passOn('addServerAnchor', ['pool', anyId]),
  /** Dismisses the reports about the devices of this member. */
  dismiss: request(
    map({ pool: anyId, user: anyId }),
    async ({ pool, user }, { rockpool, view }) => {
      for (const { id, person } of poolWithId(view, pool).reports ?? []) {
        if (person.userId === user) unwrap(await rockpool.dismissReport(pool, id));
      }
    },
  ),
});
