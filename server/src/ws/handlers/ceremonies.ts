// Handles the frames with which a client authenticates: with its device, a passkey, a paper key, a new account or an
// invite.

import {
  type Socket,
  verifyEnrolment,
  verifyInviteProof,
  verifyPaperProof,
  verifySocketProof,
} from '@rockpool/auth';
import type { ConcurrencyLimit } from '@rockpool/cluster';
import {
  accept,
  type ClientFrame,
  findDevice,
  type Ref,
  type Result,
  refuse,
} from '@rockpool/protocol';
import type { DirectoryView } from '../../commands/directory-view.ts';
import { register } from '../../commands/register.ts';
import { tipsOf } from '../../directory/branch-rows.ts';
import { isCollecting } from '../../directory/grace.ts';
import { withoutRevoked } from '../../directory/revoked-by-branches.ts';
import type { Answer, RefusedAnswer, Session } from '../session.ts';
import { type AuthenticatedDevice, withRecentPool } from '../session-state.ts';
import { chainAnswer } from './chains.ts';
import type { GatewayContext } from './gateway-context.ts';

type Frame<T extends ClientFrame['type']> = Extract<ClientFrame, { type: T }>;
type Handled = Promise<Answer | RefusedAnswer>;

/**
 * Only reading the account and verifying the signature run in `queue`. Waiting for this node to catch up runs outside
 * it, so that other clients are not held up.
 */
export async function handleAuth(
  context: GatewayContext,
  session: Session,
  frame: Frame<'auth'>,
  queue: ConcurrencyLimit,
): Handled {
  let read = await queue.run(() => authenticate(context, session, frame));
  if (!read.ok && read.code === 'AUTH_DEVICE_UNKNOWN') {
    // The device may just have been added through another node.
    await context.commands.view.catchUp(frame.user);
    // After a restore, the device may be only in a fork of the chain that is not chosen yet. Forks are checked before
    // the second attempt, so that a fork that is chosen in between is not missed by both checks.
    const waiting = await queue.run(() => refusalIfInBranch(context, session, frame));
    read = await queue.run(() => authenticate(context, session, frame));
    if (!read.ok && waiting !== undefined) return waiting;
  }
  if (!read.ok) return read;
  const { device: authenticated, isSuspended, changes } = read.value;
  if (isSuspended && (await isStillSuspended(context.commands.view, frame.user)))
    return suspensionRefusal(context.commands.view, frame.user);
  if (session.state.device !== undefined)
    return refuse('AUTH_PROOF', 'the socket is already authenticated');
  if (!session.ended) {
    session.state = { ...session.state, device: authenticated };
    context.hub.attach(session);
  }
  if (!session.ended && context.hub.changesOf(frame.user) !== changes) {
    // The account may have been deleted or suspended before the socket was attached, so that the hub did not close it.
    const { user, device } = session;
    if (!(await context.commands.view.deviceActive(user, device))) {
      session.end('AUTH_DEVICE_UNKNOWN');
    } else if (await context.commands.view.isSuspended(user)) session.end('AUTH_SUSPENDED');
  }
  const mayBeAdmin = await context.commands.view.wasAdminLately(frame.user);
  const isAdmin = mayBeAdmin && (await context.administration.allows(authenticated));
  return isAdmin ? { type: 'ok', admin: 1 } : { type: 'ok' };
}

interface Authenticated {
  readonly device: AuthenticatedDevice;
  readonly isSuspended: boolean;
  /** This is `hub.changesOf` from before the account was read, to detect a suspension or revocation in between. */
  readonly changes: number;
}

async function authenticate(
  { commands, hub, nodeId }: GatewayContext,
  session: Session,
  frame: Frame<'auth'>,
): Promise<Result<Authenticated>> {
  // No further work is done for a client that has given up waiting.
  if (session.ended) return refuse('CLUSTER_TIMEOUT', 'the socket has ended');
  const { view, realm, nowMs, verify } = commands;
  const { user } = frame;
  const changes = hub.changesOf(user);
  // Reads that start together reach the cluster's thread in one message.
  const [state, isSuspended] = await Promise.all([
    view.connectingUser(user),
    view.isSuspended(user),
  ]);
  const entry = verifySocketProof(
    proofSocket(realm, nodeId, session),
    frame,
    state,
    nowMs(),
    verify,
  );
  if (!entry.ok) return entry;
  const { id, capability, expiry } = entry.value;
  return accept({ device: { user, entry: { id, capability, expiry } }, isSuspended, changes });
}

/**
 * [GW-15] After a restore, clients resend lost chain entries for a while, which may form several forks (branches).
 * From the end of that grace period until a fork is chosen, a device that is only in a fork must not be told that it is
 * unknown, or it would conclude that it was removed. It gets the refusal returned here, if it proves its key.
 */
async function refusalIfInBranch(
  { commands, nodeId }: GatewayContext,
  session: Session,
  frame: Frame<'auth'>,
): Promise<RefusedAnswer | undefined> {
  const { view, realm, nowMs, verify } = commands;
  const branches = await view.branches(frame.user);
  if (branches === undefined || isCollecting(await view.grace(frame.user), nowMs()))
    return undefined;
  for (const tip of tipsOf(branches.links)) {
    const state = await view.userBranch(frame.user, tip);
    if (state === undefined || findDevice(state, frame.device) === undefined) continue;
    const socket = proofSocket(realm, nodeId, session);
    if (!verifySocketProof(socket, frame, withoutRevoked(state, branches), nowMs(), verify).ok)
      break;
    return branches.open === undefined
      ? refuse('CHAIN_GRACE', 'a branch of the account is about to be chosen')
      : refuse('CHAIN_UNDECIDED', 'the operator has not chosen a branch of the account yet');
  }
  return undefined;
}

/** This refusal goes only to a device, passkey or paper key of the account, so that nobody else learns of the suspension. */
async function suspensionRefusal(view: DirectoryView, user: Ref) {
  if (await view.isDeleted(user))
    return refuse('AUTH_DELETED', 'the operator has deleted the account');
  return refuse('AUTH_SUSPENDED', 'the operator has suspended the account');
}

/** Catches up before confirming a suspension, because the account may just have been resumed through another node. */
async function isStillSuspended(view: DirectoryView, user: Ref): Promise<boolean> {
  if (!(await view.isSuspended(user))) return false;
  await view.catchUp(user);
  return view.isSuspended(user);
}

export async function handleEnrol(
  { commands }: GatewayContext,
  session: Session,
  frame: Frame<'enrol'>,
): Handled {
  const { party, verify, view } = commands;
  const ports = { party, verify, userByHandle: (handle: Uint8Array) => view.userByHandle(handle) };
  const user = await verifyEnrolment(ports, { ...frame, nowMs: commands.nowMs() });
  if (!user.ok) return user;
  return enrolledAnswer(view, session, user.value.ref);
}

/** Answers a client that has proved a passkey or the paper key of the account, and allows the client to add its device. */
async function enrolledAnswer(view: DirectoryView, session: Session, user: Ref): Handled {
  // Reads that start together reach the cluster's thread in one message.
  const [isSuspended, page] = await Promise.all([
    isStillSuspended(view, user),
    view.page('user', user, 0),
  ]);
  if (isSuspended) return suspensionRefusal(view, user);
  session.state = { ...session.state, enrolled: user };
  return chainAnswer('user', user, 0, page);
}

export async function handleRegister(
  { commands }: GatewayContext,
  session: Session,
  frame: Frame<'register'>,
): Handled {
  const made = await register(commands, session.from, frame);
  return made.ok ? { type: 'ok', ...made.value } : made;
}

export async function handleProve(
  { commands, nodeId }: GatewayContext,
  session: Session,
  frame: Frame<'prove'>,
): Handled {
  const { view, verify, nowMs, realm } = commands;
  const socket = proofSocket(realm, nodeId, session);
  let proved = verifyInviteProof(socket, frame, await view.pool(frame.pool), nowMs(), verify);
  if (!proved.ok && proved.code === 'CHAIN_UNKNOWN') {
    // The invite may just have been created through another node.
    await view.catchUp(frame.pool);
    proved = verifyInviteProof(socket, frame, await view.pool(frame.pool), nowMs(), verify);
  }
  if (!proved.ok) return proved;
  const { pool } = frame;
  session.state = { ...session.state, proved: withRecentPool(session.state.proved, pool) };
  return chainAnswer('pool', pool, 0, await view.page('pool', pool, 0));
}

export async function handleRecover(
  { commands, nodeId }: GatewayContext,
  session: Session,
  frame: Frame<'recover'>,
): Handled {
  const { view, verify, nowMs, realm } = commands;
  const socket = proofSocket(realm, nodeId, session);
  const proved = verifyPaperProof(socket, frame, nowMs(), verify);
  if (!proved.ok) return proved;
  const known = await view.userByPaperKey(proved.value);
  // The person may just have replaced this paper key through another node.
  if (known !== undefined) await view.catchUp(known.ref);
  const user = known && (await view.userByPaperKey(proved.value));
  if (user === undefined) return refuse('AUTH_PAPER_KEY', 'no account has this paper key');
  return enrolledAnswer(view, session, user.ref);
}

function proofSocket(realm: Uint8Array, node: Uint8Array, { from }: Session): Socket {
  return { realm, node, origin: from.origin, nonce: from.nonce };
}
