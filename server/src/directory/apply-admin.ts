// Applies the meta group's commands for the operator's first-admin link and for the administrators. Only the hash of
// the link's token is stored.

import {
  accept,
  CLOCK_SKEW_MAX_MS,
  equalBytes,
  equalRefs,
  FIRST_ADMIN_LIFE_MS,
  type Ref,
} from '@rockpool/protocol';
import { ACCOUNTS_CLUSTER_VERSION, refuseClusterVersion } from './apply-account.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { ADMINS_KEY, FIRST_ADMIN_KEY } from './keys.ts';
import { done, type Handler, type Rows, refusedAs } from './outcome.ts';
import { META_SLOT } from './ports.ts';
import { ADMINS_MAX, adminsRow, firstAdminRow } from './rows.ts';

/** Stores a new first-admin link, which replaces the previous link. */
export const setFirstAdmin: Handler<CommandOf<'setFirstAdmin'>> = {
  slotOf: () => accept(META_SLOT),
  reads: () => [FIRST_ADMIN_KEY],
  apply(rows, { tokenHash, expiry }, { entryTimeMs }) {
    if (expiry <= entryTimeMs) return refusedAs('CHAIN_EXPIRED', 'the link has expired already');
    if (expiry > entryTimeMs + FIRST_ADMIN_LIFE_MS + CLOCK_SKEW_MAX_MS) {
      return refusedAs('CHAIN_MALFORMED', 'the link would be valid for too long');
    }
    const row = rows(FIRST_ADMIN_KEY);
    // A repeated command keeps the existing row, because the link may have been used in the meantime.
    if (row && equalBytes(firstAdminRow.decode(row).tokenHash, tokenHash)) return done();
    return {
      ...done(),
      writes: [{ key: FIRST_ADMIN_KEY, value: firstAdminRow.encode({ tokenHash, expiry }) }],
    };
  },
};

/** The first-admin link works for only one user, who may repeat the command. */
export const claimAdmin: Handler<CommandOf<'claimAdmin'>> = {
  slotOf: () => accept(META_SLOT),
  reads: () => [FIRST_ADMIN_KEY, ADMINS_KEY],
  apply(rows, { tokenHash, user }, { entryTimeMs, ruleVersion }) {
    const row = rows(FIRST_ADMIN_KEY);
    const adminLink = row && firstAdminRow.decode(row);
    if (adminLink === undefined || !equalBytes(adminLink.tokenHash, tokenHash)) {
      return refusedAs('AUTH_ADMISSION', 'the first-admin link is unknown or was replaced');
    }
    if (adminLink.claimed !== undefined) {
      return equalRefs(adminLink.claimed, user)
        ? done()
        : refusedAs('AUTH_ADMISSION', 'the link was already used');
    }
    if (entryTimeMs >= adminLink.expiry) return refusedAs('AUTH_ADMISSION', 'the link has expired');
    const users = adminsIn(rows);
    const { expiry } = adminLink;
    const used = {
      key: FIRST_ADMIN_KEY,
      value: firstAdminRow.encode({ tokenHash, expiry, claimed: user }),
    };
    // Only the first user becomes an administrator, because operators also use these links to admit ordinary people,
    // who must not get power over other accounts.
    if (ruleVersion >= ACCOUNTS_CLUSTER_VERSION && users.length > 0)
      return { ...done(), writes: [used] };
    if (users.length >= ADMINS_MAX) return refusedAs('CHAIN_QUOTA', 'too many administrators');
    return {
      reply: { ok: true },
      writes: [used, { key: ADMINS_KEY, value: adminsRow.encode({ users: [...users, user] }) }],
      events: [encodeEvent({ event: 'adminClaimed', user })],
    };
  },
};

export const setAdmin: Handler<CommandOf<'setAdmin'>> = {
  slotOf: () => accept(META_SLOT),
  reads: () => [ADMINS_KEY],
  apply(rows, { user, admin }, { ruleVersion }) {
    if (ruleVersion < ACCOUNTS_CLUSTER_VERSION) return refuseClusterVersion(ruleVersion);
    const others = adminsIn(rows).filter((other) => !equalRefs(other, user));
    const users = admin === 1 ? [...others, user] : others;
    if (users.length > ADMINS_MAX) return refusedAs('CHAIN_QUOTA', 'too many administrators');
    // The last administrator must stay, because clients treat a cluster without administrators as new, and offer no
    // sign-in.
    if (users.length === 0) {
      return refusedAs(
        'CHAIN_AUTHORITY',
        'this is the last administrator; promote another account first',
      );
    }
    return {
      reply: { ok: true },
      writes: [{ key: ADMINS_KEY, value: adminsRow.encode({ users }) }],
      events: [encodeEvent({ event: 'adminsChanged' })],
    };
  },
};

function adminsIn(rows: Rows): readonly Ref[] {
  const row = rows(ADMINS_KEY);
  return row === undefined ? [] : adminsRow.decode(row).users;
}
