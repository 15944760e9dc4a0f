// Sends requests of operators' commands to a running node, over its control socket.

import type { Socket } from 'node:net';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import type { Environment } from '@rockpool/cli';
import { connectLocally } from '@rockpool/system/local-socket';
import { VARIABLE_PREFIX } from '../config-variables.ts';
import type { AccountSettings } from '../directory/account-rows.ts';
import type { Reloaded } from '../live-settings.ts';
import { operatorMessage } from '../operator-errors.ts';
import {
  type AccountChange,
  type BranchesAnswer,
  CONTROL_LINE_BYTES_MAX,
  CONTROL_SOCKET,
  type ControlAnswer,
  type ControlRequest,
  type DepartureAnswer,
  type GraceEndAnswer,
  type InviteAnswer,
  type NodeFacts,
  type NodeStatus,
  type PeerFigures,
  type RenewalAnswer,
  readControlAnswer,
  type TokenAnswer,
  writeOperator,
} from './control-messages.ts';
import { askWhatNodeAwaits } from './start-signal.ts';

const ANSWER_TIMEOUT_MS = 15_000;

export class ControlError extends Error {
  readonly code: string;
  constructor(code: string, message: string) {
    super(message);
    this.name = 'ControlError';
    this.code = code;
  }
}

/** Rejects with ControlError. */
export async function askStatus(dataDir: string): Promise<NodeStatus> {
  return (await ask(dataDir, { op: 'status' })) as NodeStatus;
}

/** Fetches the facts that `rockpool doctor` checks. Rejects with ControlError. */
export async function askFacts(dataDir: string): Promise<NodeFacts> {
  return (await ask(dataDir, { op: 'facts' })) as NodeFacts;
}

/** Makes the node collect the other nodes' reports and learn their backup key. Rejects with ControlError. */
export async function askPeers(dataDir: string): Promise<readonly PeerFigures[]> {
  return (await ask(dataDir, { op: 'peers' })) as PeerFigures[];
}

/** Creates a new first-admin link; the previous one stops working. Rejects with ControlError. */
export async function askFirstAdminInvite(dataDir: string): Promise<InviteAnswer> {
  return (await ask(dataDir, { op: 'invite-first-admin' })) as InviteAnswer;
}

/** Creates a token with which one new machine can join. Rejects with ControlError. */
export async function askToken(dataDir: string, address: string): Promise<TokenAnswer> {
  return (await ask(dataDir, { op: 'token', address })) as TokenAnswer;
}

/** Resolves once the removal is committed. Rejects with ControlError. */
export async function askRemoval(dataDir: string, node: string): Promise<DepartureAnswer> {
  return (await ask(dataDir, { op: 'remove', node })) as DepartureAnswer;
}

/** Resolves once the replacement is committed. Rejects with ControlError. */
export async function askReplacement(
  dataDir: string,
  former: string,
  node: string,
): Promise<DepartureAnswer> {
  return (await ask(dataDir, { op: 'replace', former, node })) as DepartureAnswer;
}

/** Resolves once the new key is in the list of nodes. Rejects with ControlError. */
export async function askKeyRenewal(dataDir: string): Promise<RenewalAnswer> {
  return (await ask(dataDir, { op: 'renew-key' })) as RenewalAnswer;
}

/** Rejects with ControlError. */
export async function askPushKeyRenewal(dataDir: string): Promise<void> {
  await ask(dataDir, { op: 'renew-push-keys' });
}

/** The settings in `env` replace the node's environment. Rejects with ControlError. */
export async function askReload(dataDir: string, env?: Environment): Promise<Reloaded> {
  const query = new URLSearchParams();
  for (const [name, value = ''] of Object.entries(env ?? {})) {
    if (name.startsWith(VARIABLE_PREFIX)) query.set(name, value);
  }
  const environment = env === undefined ? '' : `?${query}`;
  return (await ask(dataDir, { op: 'reload', environment })) as Reloaded;
}

/** Opens a grace period, in which devices return lost chain entries to the cluster. Rejects with ControlError. */
export async function askGraceBegin(dataDir: string, lengthMs: number): Promise<void> {
  await ask(dataDir, { op: 'begin-grace', lengthMs: String(lengthMs) });
}

/** Clears the warning that devices have changes which the cluster has lost. Rejects with ControlError. */
export async function askDismissLost(dataDir: string): Promise<void> {
  await ask(dataDir, { op: 'dismiss-lost' });
}

/** Stops collecting lost chain entries, and applies those collected so far. Rejects with ControlError. */
export async function askGraceEnd(dataDir: string): Promise<GraceEndAnswer> {
  return (await ask(dataDir, { op: 'end-grace' })) as GraceEndAnswer;
}

/** Fetches chains with conflicting histories (branches) that the operator must resolve. Rejects with ControlError. */
export async function askBranches(dataDir: string): Promise<BranchesAnswer> {
  return (await ask(dataDir, { op: 'branches' })) as BranchesAnswer;
}

/** Chooses the branch whose newest entry has a hash that starts with `tip`. Rejects with ControlError. */
export async function sendBranchChoice(dataDir: string, tip: string): Promise<void> {
  await ask(dataDir, { op: 'take-branch', tip });
}

/** Raises the cluster version. Rejects with ControlError. */
export async function askFinishUpgrade(dataDir: string): Promise<void> {
  await ask(dataDir, { op: 'finish-upgrade' });
}

/** Suspends, resumes, promotes, demotes or deletes the account with this id. Rejects with ControlError. */
export async function askAccountChange(
  dataDir: string,
  op: AccountChange,
  account: string,
): Promise<void> {
  await ask(dataDir, { op, account });
}

/** Resolves to the reason if the alert was not delivered. Rejects with ControlError. */
export async function askTestAlert(dataDir: string): Promise<string | undefined> {
  return ((await ask(dataDir, { op: 'test-alert' })) as { failure?: string }).failure;
}

/** Fetches who may create an account, and how many devices and pools an account may have. Rejects with ControlError. */
export async function askAccountSettings(dataDir: string): Promise<AccountSettings> {
  return (await ask(dataDir, { op: 'account-settings' })) as AccountSettings;
}

/** An empty string leaves that setting unchanged. Resolves to the new settings. Rejects with ControlError. */
export async function askAccountSettingsChange(
  dataDir: string,
  changes: { readonly register: string; readonly devices: string; readonly pools: string },
): Promise<AccountSettings> {
  return (await ask(dataDir, { op: 'set-account-settings', ...changes })) as AccountSettings;
}

/** Yields the bytes of a backup of the running cluster. Rejects with ControlError. */
export function askBackup(dataDir: string, isEncrypted: boolean): AsyncGenerator<Uint8Array> {
  return askBytes(dataDir, { op: 'backup', encrypted: isEncrypted ? 'yes' : 'no' });
}

/** Yields lines of JSON: an AccountLine for each account, and then AccountsEnd. Rejects with ControlError. */
export function askAccounts(dataDir: string): AsyncGenerator<Uint8Array> {
  return askBytes(dataDir, { op: 'accounts' });
}

async function* askBytes(dataDir: string, request: ControlRequest): AsyncGenerator<Uint8Array> {
  const socket = await connect(dataDir);
  socket.setTimeout(ANSWER_TIMEOUT_MS, () => socket.destroy());
  try {
    socket.write(linesOf(request));
    let firstLine = Buffer.alloc(0);
    let isAnswered = false;
    for await (const piece of socket as AsyncIterable<Buffer>) {
      if (isAnswered) {
        yield piece;
        continue;
      }
      firstLine = Buffer.concat([firstLine, piece]);
      const end = firstLine.indexOf('\n');
      if (end < 0) continue;
      isAnswered = true;
      acceptedValue(readControlAnswer(firstLine.subarray(0, end).toString()));
      yield firstLine.subarray(end + 1);
    }
    if (!isAnswered) acceptedValue(readControlAnswer(firstLine.toString()));
  } catch (error) {
    if (error instanceof ControlError) throw error;
    throw unreachable(whyUnreachable(dataDir, error));
  } finally {
    socket.destroy();
  }
}

async function ask(dataDir: string, request: ControlRequest): Promise<unknown> {
  return acceptedValue(readControlAnswer(await exchange(dataDir, linesOf(request))));
}

function linesOf(request: ControlRequest): string {
  return `${JSON.stringify(request)}\n${writeOperator(operatorName())}`;
}

/** Returns the name of the user who ran the command, even if the user ran it through sudo. */
function operatorName(): string {
  const { SUDO_USER } = process.env;
  if (SUDO_USER !== undefined) return SUDO_USER;
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.getuid?.() ?? 'unknown'}`; // a container's user may have no name
  }
}

/** Throws a ControlError if the node refused the request. */
function acceptedValue(answer: ControlAnswer | undefined): unknown {
  if (answer === undefined) {
    throw new ControlError(
      'PROTOCOL_VERSION',
      'The node runs another version of Rockpool. (PROTOCOL_VERSION)',
    );
  }
  if (!answer.ok) throw new ControlError(answer.code, refusalMessage(answer));
  return answer.value;
}

function unreachable(words: string): ControlError {
  return new ControlError('NODE_UNREACHABLE', operatorMessage('NODE_UNREACHABLE', words));
}

/**
 * The message for a missing socket also mentions a starting node, because a node opens its control socket only at the
 * end of its start.
 */
function whyUnreachable(dataDir: string, error: unknown): string {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'EACCES' || code === 'EPERM') return `${dataDir} belongs to another user.`;
  if (code === 'ETIMEDOUT') return 'The node does not answer.';
  if (code === 'EPROTO') return 'The node runs a newer version of Rockpool.';
  return `No node is running on ${dataDir}, or it is still starting. If it fails, its log says why.`;
}

function refusalMessage({ code, detail }: Extract<ControlAnswer, { ok: false }>): string {
  if (code === 'PROTOCOL_MALFORMED') {
    return `The node still runs an older version, which does not know this command. Restart it with the new one. (${code})`;
  }
  // Refusals of the cluster already begin with their code.
  const hasCode = detail.startsWith(`${code}: `);
  return `The node refused: ${hasCode ? detail : `${detail} (${code})`}`;
}

function connect(dataDir: string): Promise<Socket> {
  return connectLocally(join(dataDir, CONTROL_SOCKET)).catch(async (error: unknown) => {
    const waiting = await askWhatNodeAwaits(dataDir);
    if (waiting === '') throw unreachable(whyUnreachable(dataDir, error));
    const words = `This node has no data, and waits. ${waiting}`;
    throw new ControlError('NODE_UNREACHABLE', operatorMessage('NODE_WAITING', words));
  });
}

async function exchange(dataDir: string, lines: string): Promise<string> {
  const socket = await connect(dataDir);
  return new Promise((resolve, reject) => {
    let text = '';
    const fail = (words: string) => {
      socket.destroy();
      reject(unreachable(words));
    };
    socket.setEncoding('utf8');
    socket.setTimeout(ANSWER_TIMEOUT_MS, () => fail('The node does not answer.'));
    socket.on('error', (error) => fail(whyUnreachable(dataDir, error)));
    socket.write(lines);
    socket.on('data', (chunk) => {
      text += chunk;
      if (text.length > CONTROL_LINE_BYTES_MAX) fail('The answer of the node is too long.');
    });
    socket.on('end', () => resolve(text.trimEnd()));
  });
}
