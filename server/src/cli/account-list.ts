// Prints the list of accounts as it arrives, and formats the account settings.

import type { Terminal } from '@rockpool/cli';
import { askAccounts, ControlError } from '../control/control-client.ts';
import type { AccountLine, AccountsEnd } from '../control/control-messages.ts';
import type { AccountSettings } from '../directory/account-rows.ts';
import { operatorMessage } from '../operator-errors.ts';

/** These are the widths of all columns but the last. */
const WIDTHS = [16, 7, 5, 10, 10];

/** Resolves to the exit code. Rejects with ControlError. */
export async function printAccounts(
  dataDir: string,
  terminal: Terminal,
  json: boolean,
): Promise<number> {
  let suspended = 0;
  let isFirst = true;
  for await (const line of linesOf(askAccounts(dataDir))) {
    const read = JSON.parse(line) as AccountLine | AccountsEnd;
    if ('accounts' in read) {
      if (!json) terminal.error(endText(read.accounts, suspended));
      return 0;
    }
    if (read.state === 'suspended') suspended += 1;
    if (json) terminal.out(line);
    else {
      if (isFirst) terminal.out(row(['account', 'devices', 'pools', 'created', 'last use', '']));
      isFirst = false;
      terminal.out(rowOf(read));
    }
  }
  const words = 'The list is incomplete: the node stopped answering.';
  throw new ControlError('NODE_UNREACHABLE', operatorMessage('NODE_UNREACHABLE', words));
}

function endText(accounts: number, suspended: number): string {
  if (accounts === 0) {
    return 'No account exists yet. rockpool invite --first-admin makes the link for the first one.';
  }
  const count = accounts === 1 ? '1 account' : `${accounts} accounts`;
  return suspended === 0 ? count : `${count}, ${suspended} suspended`;
}

function rowOf({ id, devices, pools, createdMs, lastUse, state, admin }: AccountLine): string {
  const created = new Date(createdMs).toISOString().slice(0, 10);
  const notes = [...(admin ? ['administrator'] : []), ...(state === 'active' ? [] : [state])];
  return row([id, `${devices}`, `${pools}`, created, lastUse, ...notes]);
}

function row(cells: readonly string[]): string {
  return cells
    .map((cell, column) => cell.padEnd(WIDTHS[column] ?? 0))
    .join('  ')
    .trimEnd();
}

async function* linesOf(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const piece of bytes) {
    const lines = (rest + decoder.decode(piece, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

const WHO: Readonly<Record<AccountSettings['register'], string>> = {
  admin: 'only people with a link of rockpool invite',
  invited: 'people with an invite to a pool',
  everybody: 'everybody who opens the page',
};

export function settingsText({ register, devices, pools }: AccountSettings): string {
  return [
    `new accounts  ${register}: ${WHO[register]}`,
    `devices       at most ${devices} for each account`,
    `pools         at most ${pools} for each account`,
  ].join('\n');
}
