// Handles the operator's requests about accounts: to list, suspend, delete and promote them, and to set who may create one.

import { ClusterError, META } from '@rockpool/cluster';
import {
  accountId,
  fromHex,
  isDeviceActive,
  type Ref,
  slotOf,
  type UserState,
} from '@rockpool/protocol';
import { type CommandContext, submitCommand } from '../commands/command-context.ts';
import {
  type AccountSettings,
  DAY_MS,
  poolsMaxAt,
  REGISTRATIONS,
} from '../directory/account-rows.ts';
import { ACCOUNTS_CLUSTER_VERSION, DELETION_CLUSTER_VERSION } from '../directory/apply-account.ts';
import { decodeCommand, encodeCommand } from '../directory/commands.ts';
import { prefixOf, userStateKey } from '../directory/keys.ts';
import { accountSettings, genesisTimeMs } from '../directory/queries.ts';
import { handleRow } from '../directory/rows.ts';
import type {
  AccountChange,
  AccountLine,
  AccountsEnd,
  ControlAnswer,
  ControlRequest,
  ControlStream,
} from './control-messages.ts';

type AccountsRequest = Extract<
  ControlRequest,
  { op: 'accounts' | AccountChange | 'account-settings' | 'set-account-settings' | 'set-operator' }
>;

const ACCOUNTS_PER_PAGE = 256;

export async function handleAccountsRequest(
  context: CommandContext,
  request: AccountsRequest,
): Promise<ControlAnswer | ControlStream> {
  try {
    switch (request.op) {
      case 'accounts':
        return { answer: { ok: true, value: {} }, bytes: accountLines(context) };
      case 'account-settings':
        return await settingsAnswer(context);
      case 'set-account-settings':
        return refuseIfClusterVersionBelow(context) ?? (await changeSettings(context, request));
      case 'set-operator':
        return (
          refuseIfClusterVersionBelow(context, DELETION_CLUSTER_VERSION) ??
          (await setOperator(context, request))
        );
      case 'delete':
        return (
          refuseIfClusterVersionBelow(context, DELETION_CLUSTER_VERSION) ??
          (await changeAccount(context, request))
        );
      case 'suspend':
      case 'resume':
      case 'promote':
      case 'demote':
        return refuseIfClusterVersionBelow(context) ?? (await changeAccount(context, request));
    }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return { ok: false, code: error.code, detail: error.message };
  }
}

function refuseIfClusterVersionBelow(
  { cluster: { clusterVersion } }: CommandContext,
  needed = ACCOUNTS_CLUSTER_VERSION,
): ControlAnswer | undefined {
  return clusterVersion >= needed ? undefined : clusterVersionTooLow(clusterVersion);
}

function clusterVersionTooLow(clusterVersion: number): ControlAnswer {
  const detail = `the cluster still has level ${clusterVersion}, and rises when the nodes that rockpool upgrade lists are updated`;
  return { ok: false, code: 'CHAIN_LEVEL', detail };
}

/** Yields one line of JSON for each account, page by page, so that any number of accounts needs little memory. */
async function* accountLines(context: CommandContext): AsyncGenerator<Uint8Array> {
  let accounts = 0;
  for await (const users of accountPages(context)) {
    const lines = await Promise.all(users.map((user) => accountLine(context, user)));
    const known = lines.filter((line) => line !== undefined);
    accounts += known.length;
    yield Buffer.from(known.map((line) => `${JSON.stringify(line)}\n`).join(''));
  }
  yield Buffer.from(`${JSON.stringify({ accounts } satisfies AccountsEnd)}\n`);
}

export async function* accountPages({ cluster }: CommandContext): AsyncGenerator<readonly Ref[]> {
  // The scan uses the handle rows, because they are the smallest rows that exist once for every account.
  const page = { prefix: prefixOf('userHandle'), limit: ACCOUNTS_PER_PAGE };
  for (const group of cluster.groups) {
    let rows = await cluster.scanGroup(group, page);
    while (rows.length > 0) {
      yield rows.map(({ slot, value }): Ref => [slot, handleRow.decode(value).id]);
      const after = rows.at(-1);
      if (after === undefined || rows.length < page.limit) break;
      rows = await cluster.scanGroup(group, { ...page, after });
    }
  }
}

/** Returns undefined if the account is marked as deleted or no longer exists. */
export async function accountLine(
  { cluster, view, nowMs }: CommandContext,
  user: Ref,
): Promise<AccountLine | undefined> {
  const [state, createdMs, pools, { usedDay = 0, suspendedMs, deleted }] = await Promise.all([
    view.user(user),
    genesisTimeMs(cluster, user),
    view.poolsOf(user),
    view.account(user),
  ]);
  if (state === undefined || createdMs === undefined || deleted) return undefined;
  // The time of the newest chain entry is the fallback for accounts for which no use has been stored yet.
  const lastUseMs = Math.max(usedDay * DAY_MS, state.timeMs);
  return {
    id: accountId(user),
    devices: state.devices.filter((device) => isDeviceActive(device, nowMs())).length,
    pools: pools.length,
    createdMs,
    lastUse: new Date(lastUseMs).toISOString().slice(0, 10),
    state: isClosed(state) ? 'closed' : suspendedMs === undefined ? 'active' : 'suspended',
    admin: await view.isAdmin(user),
  };
}

/** An account without passkeys is closed, because the last passkey can only be removed together with all devices. */
function isClosed({ credentials }: UserState): boolean {
  return credentials.length === 0;
}

async function changeAccount(
  context: CommandContext,
  { op, account }: Extract<AccountsRequest, { op: AccountChange }>,
): Promise<ControlAnswer> {
  const user = await findAccount(context, account);
  // The account may just have been deleted through another node.
  if (user && op === 'promote') await context.view.catchUp(user);
  if (user === undefined || (op === 'promote' && (await context.view.account(user)).deleted)) {
    const detail = `no account has the id "${account.slice(0, 64)}"; rockpool accounts lists them`;
    return { ok: false, code: 'CHAIN_UNKNOWN', detail };
  }
  if (op === 'delete') return deleteAccount(context, user);
  const suspended = op === 'suspend' ? 1 : 0;
  const admin = op === 'promote' ? 1 : 0;
  const done =
    op === 'promote' || op === 'demote'
      ? await submitCommand(context, META, { kind: 'setAdmin', user, admin })
      : await submitCommand(context, user[0], { kind: 'suspendAccount', user, suspended });
  return answerOf(done);
}

/** Administrators must be demoted first. The last administrator cannot be demoted, and therefore cannot be deleted. */
async function deleteAccount(context: CommandContext, user: Ref): Promise<ControlAnswer> {
  await context.cluster.barrier(META);
  if (await context.view.isAdmin(user)) {
    const detail = 'this is an administrator; run rockpool accounts demote first';
    return { ok: false, code: 'CHAIN_AUTHORITY', detail };
  }
  return answerOf(await submitCommand(context, user[0], { kind: 'deleteAccount', user }));
}

async function setOperator(
  context: CommandContext,
  { contact, notice }: Extract<AccountsRequest, { op: 'set-operator' }>,
): Promise<ControlAnswer> {
  return answerOf(await submitCommand(context, META, { kind: 'setOperator', contact, notice }));
}

function answerOf(done: Awaited<ReturnType<typeof submitCommand>>): ControlAnswer {
  return done.ok ? { ok: true, value: {} } : { ok: false, code: done.code, detail: done.detail };
}

/** `account` is the short id that accountId() returns. */
export async function findAccount(
  { cluster }: CommandContext,
  account: string,
): Promise<Ref | undefined> {
  const bytes = fromHex(account);
  if (bytes === undefined) return undefined;
  const slot = slotOf(bytes);
  const prefix = userStateKey(bytes.subarray(2));
  const rows = await cluster.scan(slot, { prefix, limit: 2 });
  const users = rows.map(({ key }): Ref => [slot, key.slice(prefixOf('userState').length)]);
  const [user, ...others] = users.filter((found) => accountId(found) === account);
  return others.length === 0 ? user : undefined;
}

async function settingsAnswer({ cluster }: CommandContext): Promise<ControlAnswer> {
  await cluster.barrier(META);
  const { register, devices, pools } = await accountSettings(cluster);
  return { ok: true, value: { register, devices, pools } satisfies AccountSettings };
}

async function changeSettings(
  context: CommandContext,
  { register, devices, pools }: Extract<AccountsRequest, { op: 'set-account-settings' }>,
): Promise<ControlAnswer> {
  const known = REGISTRATIONS.find((word) => word === register);
  const changes = {
    ...(known === undefined ? {} : { register: known }),
    ...(devices === '' ? {} : { devices: Number(devices) }),
    ...(pools === '' ? {} : { pools: Number(pools) }),
  };
  const command = { kind: 'setAccountSettings', ...changes } as const;
  const isValid =
    (register === '' || known !== undefined) &&
    changes.devices !== 0 &&
    changes.pools !== 0 &&
    decodeCommand(encodeCommand(command)).ok;
  if (!isValid)
    return { ok: false, code: 'CHAIN_MALFORMED', detail: 'a setting has no such value' };
  // A command that the cluster version does not allow must not reach the Raft log.
  if ((changes.pools ?? 0) > poolsMaxAt(context.cluster.clusterVersion))
    return clusterVersionTooLow(context.cluster.clusterVersion);
  const done = await submitCommand(context, META, command);
  return done.ok
    ? await settingsAnswer(context)
    : { ok: false, code: done.code, detail: done.detail };
}
