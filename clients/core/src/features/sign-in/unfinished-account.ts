// [CLI-46] Finishes the creation of an account without a passkey. Such an account needs two chain entries, and only
// this device has the second. The second entry is stored before the first is sent, so that the next start can finish an
// interrupted creation.

import {
  type Bytes,
  bytesUpTo,
  decodeCbor,
  encodeCbor,
  equalRefs,
  map,
  oneOf,
  type SchemaType,
} from '@rockpool/protocol';
import { type ActionResult, failureFromRefusal, succeeded } from '../../base/result.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { accountSchema, profileSchema, saveProfile } from '../../identity/account.ts';
import { askOver, authenticateDevice } from '../../net/session/authenticate-device.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import { openNodeConnection } from '../../net/session/open-node-connection.ts';
import { requestWithRetries } from './create-account.ts';

const ROW_BYTES_MAX = 8192;
const rowSchema = map({
  v: oneOf(1),
  account: accountSchema,
  profile: profileSchema,
  isRestorable: oneOf(0, 1),
  /**
   * The signed second chain entry, which adds the paper key. The first entry need not be stored: if no node received
   * it, no invite or token was used up, and the person can simply sign up again.
   */
  change: bytesUpTo(ROW_BYTES_MAX),
});
export type UnfinishedAccount = SchemaType<typeof rowSchema>;

const resuming = new WeakMap<FeatureContext, Promise<ActionResult>>();

async function load({ platform }: FeatureContext): Promise<UnfinishedAccount | undefined> {
  const row = await platform.store.get(rowKeys.unfinishedAccount);
  const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
  return decoded?.ok ? decoded.value : undefined;
}

/** Replaces the unfinished account of an earlier attempt, and deletes that attempt's keys. */
export async function storeUnfinished(
  engine: FeatureContext,
  next: UnfinishedAccount | undefined,
): Promise<void> {
  const former = (await load(engine))?.account.keys;
  if (former !== undefined && former !== next?.account.keys)
    await engine.platform.keys.remove(former);
  await engine.writer.put(rowKeys.unfinishedAccount, next && encodeCbor(next));
}

/** Sends the second chain entry, and adopts the account on this device. A node must already have the genesis. */
export async function finishAccount(
  engine: FeatureContext,
  connection: NodeConnection,
  unfinished: UnfinishedAccount,
): Promise<ActionResult> {
  const { v: _, ...account } = unfinished.account;
  const { hello } = connection;
  if (hello === undefined) return failureFromRefusal('offline');
  const { keys, sockets } = engine.platform;
  const device = { ...account, sign: (message: Bytes) => keys.sign(account.keys, message) };
  const options = {
    origin: sockets.origin,
    nowMs: () => hello.time,
    restoreChainEntries: undefined,
  };
  const known = await authenticateDevice(connection, hello, device, options);
  if (known === 'closed' || !known.ok)
    return failureFromRefusal(known === 'closed' ? 'offline' : known);
  const { chains, session } = engine;
  await chains.refreshUser(account.user, askOver(connection));
  const stored = chains.user(account.user)?.entries.length ?? 0;
  if (stored === 0) return failureFromRefusal('offline');
  if (stored === 1) {
    const envelope = unfinished.change;
    const request = { type: 'statement', chain: 'user', ref: account.user, envelope } as const;
    const sent = await requestWithRetries(engine, connection, request);
    if (sent === 'closed' || !sent.ok)
      return failureFromRefusal(sent === 'closed' ? 'offline' : sent);
    const time = ('time' in sent.value && sent.value.time) || session.nowMs();
    await chains.addAcceptedChainEntry('user', account.user, { envelope, time });
  }
  await saveProfile(engine.writer, unfinished.profile);
  await engine.auth.adoptAccount(account);
  return applyChoices(engine, unfinished);
}

/**
 * Turns the backup on if the person chose that, and deletes the stored sign-up. `resume` also calls this, because the
 * device may have stopped right after signing in.
 */
async function applyChoices(
  engine: FeatureContext,
  { account, isRestorable }: UnfinishedAccount,
): Promise<ActionResult> {
  const openPool = await engine.openPool(account.user);
  if (isRestorable) await (await import('../restore/actions.ts')).switchOwnPool(openPool, true);
  await engine.writer.put(rowKeys.unfinishedAccount, undefined);
  return succeeded();
}

/**
 * Continues an interrupted sign-up. An error is returned only if a retry could still finish the account. No pool is
 * joined, because the page may since have been opened with another link.
 */
export function resumeAccount(engine: FeatureContext): Promise<ActionResult> {
  const running = resuming.get(engine) ?? resume(engine).finally(() => resuming.delete(engine));
  resuming.set(engine, running);
  return running;
}

/** A device has only one account, so every other way of signing in waits for a running `resumeAccount`. */
export function pendingAccountResume(engine: FeatureContext): Promise<unknown> | undefined {
  return resuming.get(engine);
}

async function resume(engine: FeatureContext): Promise<ActionResult> {
  const unfinished = await load(engine);
  if (unfinished === undefined) return succeeded();
  const stored = engine.account();
  if (stored && equalRefs(stored.user, unfinished.account.user))
    return applyChoices(engine, unfinished);
  if (stored) return storeUnfinished(engine, undefined).then(() => succeeded());
  await Promise.all([engine.auth.prepareSignIn(), untilOnline(engine)]);
  const connection = await openNodeConnection(engine.platform);
  if (connection === undefined) return failureFromRefusal('offline');
  const done = await finishAccount(engine, connection, unfinished).finally(() =>
    connection.close(),
  );
  // An `AUTH_` error means that the servers do not have the account or do not admit it. The stored row stays, because a
  // node may still be storing the genesis.
  return !done.ok && done.error.code.startsWith('AUTH_') ? succeeded() : done;
}

function untilOnline(engine: FeatureContext): Promise<void> {
  return new Promise((resolve) => {
    const check = () => {
      if (engine.session.view().status !== 'online') return;
      unsubscribe();
      resolve();
    };
    const unsubscribe = engine.subscribe(check);
    check();
  });
}
