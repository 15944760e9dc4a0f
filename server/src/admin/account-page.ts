// Reads one page of accounts, in the order of their ids. The rows are stored in the same order, so a page needs no scan
// of earlier rows.

import {
  type AccountPage,
  ADMIN_ACCOUNTS_PER_PAGE_MAX,
  type AdminRequest,
  accountId,
  fromHex,
  type Ref,
  slotOf,
} from '@rockpool/protocol';
import type { CommandContext } from '../commands/command-context.ts';
import { accountLine } from '../control/accounts-control.ts';
import { prefixOf, userStateKey } from '../directory/keys.ts';

const ID_CHARS = 16;
const SCANS_PER_PAGE_MAX = 10;

/** Scans repeatedly to fill the page, because deleted accounts leave gaps in a scan. */
export async function accountPage(
  context: CommandContext,
  request: Extract<AdminRequest, { op: 'accounts' }>,
): Promise<AccountPage> {
  const accounts: AccountPage['accounts'][number][] = [];
  let next: string | undefined = request.from ?? request.prefix;
  for (let scans = 0; scans < SCANS_PER_PAGE_MAX; scans++) {
    if (next === undefined || accounts.length >= ADMIN_ACCOUNTS_PER_PAGE_MAX) break;
    const found = await scanAccounts(context, request.prefix, next);
    accounts.push(...found.accounts);
    next = accounts.splice(ADMIN_ACCOUNTS_PER_PAGE_MAX)[0]?.id ?? found.next;
  }
  return { accounts, ...(next === undefined ? {} : { next }) };
}

async function scanAccounts(
  context: CommandContext,
  prefix: string,
  from: string,
): Promise<AccountPage> {
  const { cluster } = context;
  const first = fromHex(from.padEnd(ID_CHARS, '0'));
  if (first === undefined) return { accounts: [] };
  const scan = {
    prefix: prefixOf('userState'),
    // A key's prefix sorts before the key itself, so a scan after the prefix includes the account `from`.
    after: { slot: slotOf(first), key: userStateKey(first.subarray(2)) },
    limit: ADMIN_ACCOUNTS_PER_PAGE_MAX + 1,
  };
  const rows = await Promise.all(cluster.groups.map((group) => cluster.scanGroup(group, scan)));
  const users = rows
    .flat()
    .map(({ slot, key }): Ref => [slot, key.slice(scan.prefix.length)])
    .filter((user) => accountId(user).startsWith(prefix))
    .sort(([one], [other]) => one - other);
  const [next] = users.splice(ADMIN_ACCOUNTS_PER_PAGE_MAX);
  const lines = await Promise.all(users.map((user) => accountLine(context, user)));
  return {
    accounts: lines.flatMap((line) => (line ? [{ ...line, admin: line.admin ? 1 : 0 }] : [])),
    ...(next === undefined ? {} : { next: accountId(next) }),
  };
}
