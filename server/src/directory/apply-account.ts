// Applies the commands with which operators suspend or delete accounts and set who may create one, and the command that
// stores the day of an account's last use.

import { accept } from '@rockpool/protocol';
import {
  type AccountRow,
  accountRow,
  accountSettingsRow,
  DAY_MS,
  isDeletedIn,
  MANY_POOLS_CLUSTER_VERSION,
  poolsMaxAt,
  type StoredSettings,
  settingsIn,
} from './account-rows.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import {
  ACCOUNT_SETTINGS_KEY,
  accountKey,
  membershipChangesKey,
  pairingTriesKey,
  pendingAccountKey,
  userPoolsKey,
  userStateKey,
} from './keys.ts';
import { done, type Handler, type Outcome, type Rows, refusedAs } from './outcome.ts';
import { type Bytes, META_SLOT } from './ports.ts';

/** The account commands were introduced in this cluster version, so they are refused in Raft entries of a lower version. */
export const ACCOUNTS_CLUSTER_VERSION = 2;
/** `deleteAccount` and `setOperator` need this cluster version. */
export const DELETION_CLUSTER_VERSION = 3;

export const useAccount: Handler<CommandOf<'useAccount'>> = {
  slotOf: ({ user }) => accept(user[0]),
  reads: ({ user: [, id] }) => [userStateKey(id), accountKey(id)],
  apply(rows, { user: [, id] }, { entryTimeMs, ruleVersion }) {
    const before = accountIn(rows, id, ruleVersion);
    if ('reply' in before) return before;
    const usedDay = Math.floor(entryTimeMs / DAY_MS);
    if ((before.usedDay ?? 0) >= usedDay) return done();
    return writeAccount(id, { ...before, usedDay }, []);
  },
};

export const suspendAccount: Handler<CommandOf<'suspendAccount'>> = {
  slotOf: ({ user }) => accept(user[0]),
  reads: ({ user: [, id] }) => [userStateKey(id), accountKey(id)],
  apply(rows, { user, suspended }, { entryTimeMs, ruleVersion }) {
    const [, id] = user;
    const before = accountIn(rows, id, ruleVersion);
    if ('reply' in before) return before;
    const { suspendedMs, ...others } = before;
    if ((suspendedMs !== undefined) === (suspended === 1)) return done();
    return suspended === 1
      ? writeAccount(id, { ...others, suspendedMs: entryTimeMs }, [
          encodeEvent({ event: 'accountSuspended', user }),
        ])
      : writeAccount(id, others, []);
  },
};

/**
 * [DIR-32] The account's chain is kept, because verifying a pool needs the chains of everybody who has ever signed an
 * entry of the pool's chain.
 */
export const deleteAccount: Handler<CommandOf<'deleteAccount'>> = {
  slotOf: ({ user }) => accept(user[0]),
  reads: ({ user: [, id] }) => [userStateKey(id), accountKey(id)],
  apply(rows, { user }, { entryTimeMs, ruleVersion }) {
    if (ruleVersion < DELETION_CLUSTER_VERSION) return refuseClusterVersion(ruleVersion);
    const [, id] = user;
    if (isDeletedIn(rows(accountKey(id)))) return done();
    if (rows(userStateKey(id)) === undefined) return refusedAs('CHAIN_UNKNOWN', 'no such user');
    const erased = [userPoolsKey, membershipChangesKey, pendingAccountKey, pairingTriesKey];
    return {
      reply: { ok: true },
      writes: [
        { key: accountKey(id), value: accountRow.encode({ suspendedMs: entryTimeMs, deleted: 1 }) },
        ...erased.map((keyOf) => ({ key: keyOf(id), value: null })),
      ],
      events: [encodeEvent({ event: 'accountSuspended', user })],
    };
  },
};

export const setAccountSettings: Handler<CommandOf<'setAccountSettings'>> = {
  slotOf: () => accept(META_SLOT),
  reads: () => [ACCOUNT_SETTINGS_KEY],
  apply(rows, { v: _v, kind: _kind, ...changes }, { ruleVersion }) {
    if (ruleVersion < ACCOUNTS_CLUSTER_VERSION) return refuseClusterVersion(ruleVersion);
    if ((changes.pools ?? 0) > poolsMaxAt(ruleVersion)) return refuseClusterVersion(ruleVersion);
    return writeSettings(rows, changes, ruleVersion);
  },
};

export const setOperator: Handler<CommandOf<'setOperator'>> = {
  slotOf: () => accept(META_SLOT),
  reads: () => [ACCOUNT_SETTINGS_KEY],
  apply(rows, { contact, notice }, { ruleVersion }) {
    if (ruleVersion < DELETION_CLUSTER_VERSION) return refuseClusterVersion(ruleVersion);
    return writeSettings(rows, { contact, notice }, ruleVersion);
  },
};

function writeSettings(rows: Rows, changes: Partial<StoredSettings>, ruleVersion: number): Outcome {
  const before = settingsIn(rows(ACCOUNT_SETTINGS_KEY), ruleVersion);
  const written = ruleVersion < MANY_POOLS_CLUSTER_VERSION ? {} : { level: ruleVersion };
  const value = accountSettingsRow.encode({ ...before, ...changes, ...written });
  return {
    reply: { ok: true },
    writes: [{ key: ACCOUNT_SETTINGS_KEY, value }],
    events: [encodeEvent({ event: 'accountSettingsChanged' })],
  };
}

/** Returns the row of an existing account, or else the outcome that refuses the command. */
function accountIn(rows: Rows, id: Bytes, ruleVersion: number): AccountRow | Outcome {
  if (ruleVersion < ACCOUNTS_CLUSTER_VERSION) return refuseClusterVersion(ruleVersion);
  if (rows(userStateKey(id)) === undefined) return refusedAs('CHAIN_UNKNOWN', 'no such user');
  const row = rows(accountKey(id));
  if (isDeletedIn(row)) return refusedAs('CHAIN_UNKNOWN', 'the account is deleted');
  return row === undefined ? {} : accountRow.decode(row);
}

function writeAccount(id: Bytes, account: AccountRow, events: readonly Bytes[]): Outcome {
  const writes = [{ key: accountKey(id), value: accountRow.encode(account) }];
  return { reply: { ok: true }, writes, events };
}

export function refuseClusterVersion(ruleVersion: number): Outcome {
  return refusedAs('CHAIN_LEVEL', `the cluster has level ${ruleVersion}`);
}
