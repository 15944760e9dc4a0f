// [CLI-46] An account without a passkey needs two links, and only this device has the second. That is stored before the first is
// sent, so that the next start finishes what a stop has interrupted.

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
import { type ActionResult, failedBy, succeeded } from '../../base/result.ts';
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
  /** The envelope of the link that names the paper key. A genesis that no node has is not sent again, because it has spent nothing. */
  change: bytesUpTo(ROW_BYTES_MAX),
});
export type UnfinishedAccount = SchemaType<typeof rowSchema>;

const resuming = new WeakMap<FeatureContext, Promise<ActionResult>>();

async function load({ platform }: FeatureContext): Promise<UnfinishedAccount | undefined> {
  const row = await platform.store.get(rowKeys.unfinishedAccount);
  const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
  return decoded?.ok ? decoded.value : undefined;
}

/** Replaces the one of an earlier try, and deletes its keys. */
export async function storeUnfinished(
  engine: FeatureContext,
  next: UnfinishedAccount | undefined,
): Promise<void> {
  const former = (await load(engine))?.account.keys;
  if (former !== undefined && former !== next?.account.keys)
    await engine.platform.keys.remove(former);
  await engine.writer.put(rowKeys.unfinishedAccount, next && encodeCbor(next));
}

/** Sends the second link, and takes the account. A node must have the genesis. */
export async function finishAccount(
  engine: FeatureContext,
  connection: NodeConnection,
  unfinished: UnfinishedAccount,
): Promise<ActionResult> {
  const { v: _, ...account } = unfinished.account;
  const { hello } = connection;
  if (hello === undefined) return failedBy('offline');
  const { keys, sockets } = engine.platform;
  const device = { ...account, sign: (message: Bytes) => keys.sign(account.keys, message) };
  const options = {
    origin: sockets.origin,
    nowMs: () => hello.time,
    restoreChainEntries: undefined,
  };
  const known = await authenticateDevice(connection, hello, device, options);
  if (known === 'closed' || !known.ok) return failedBy(known === 'closed' ? 'offline' : known);
  const { chains, session } = engine;
  await chains.refreshUser(account.user, askOver(connection));
  const stored = chains.user(account.user)?.entries.length ?? 0;
  if (stored === 0) return failedBy('offline');
  if (stored === 1) {
    const envelope = unfinished.change;
    const request = { type: 'statement', chain: 'user', ref: account.user, envelope } as const;
    const sent = await requestWithRetries(engine, connection, request);
    if (sent === 'closed' || !sent.ok) return failedBy(sent === 'closed' ? 'offline' : sent);
    const time = ('time' in sent.value && sent.value.time) || session.nowMs();
    await chains.addAcceptedChainEntry('user', account.user, { envelope, time });
  }
  await saveProfile(engine.writer, unfinished.profile);
  await engine.adoptAccount(account);
  return applyChoices(engine, unfinished);
}

/** A stop may have come after the account was stored. */
async function applyChoices(
  engine: FeatureContext,
  { account, isRestorable }: UnfinishedAccount,
): Promise<ActionResult> {
  const openPool = await engine.openPool(account.user);
  if (isRestorable) await (await import('../restore/actions.ts')).switchOwnPool(openPool, true);
  await engine.writer.put(rowKeys.unfinishedAccount, undefined);
  return succeeded();
}

/** Fails only if another try may yet finish an account. It joins no pool, because the page may have another link now. */
export function resumeAccount(engine: FeatureContext): Promise<ActionResult> {
  const running = resuming.get(engine) ?? resume(engine).finally(() => resuming.delete(engine));
  resuming.set(engine, running);
  return running;
}

/** A device has one account, so each other way in waits for this. */
export function whileResuming(engine: FeatureContext): Promise<unknown> | undefined {
  return resuming.get(engine);
}

async function resume(engine: FeatureContext): Promise<ActionResult> {
  const unfinished = await load(engine);
  if (unfinished === undefined) return succeeded();
  const stored = engine.account();
  if (stored && equalRefs(stored.user, unfinished.account.user))
    return applyChoices(engine, unfinished);
  if (stored) return storeUnfinished(engine, undefined).then(() => succeeded());
  await Promise.all([engine.prepareSignIn(), untilOnline(engine)]);
  const connection = await openNodeConnection(engine.platform);
  if (connection === undefined) return failedBy('offline');
  const done = await finishAccount(engine, connection, unfinished).finally(() =>
    connection.close(),
  );
  // The servers have no such account, or want none. The row stays, because a node may still be storing the genesis.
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
