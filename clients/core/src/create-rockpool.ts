// The public API of the engine. Actions never throw; a failure is a value with a message for people.

import {
  ERRORS,
  equalBytes,
  type InviteLink,
  MESSAGE_TEXT_BYTES_MAX,
  type Refusal,
  toHex,
  utf8,
} from '@rockpool/protocol';
import { failed, failedBy, succeeded } from './action.ts';
import { Engine } from './engine/engine.ts';
import { type ArrivalSecret, readArrival } from './identity/arrival.ts';
import { createAccount } from './identity/create-account.ts';
import { joinPool, proveInvite } from './identity/join-pool.ts';
import { createInvite } from './identity/own-pools.ts';
import { signIn } from './identity/sign-in.ts';
import { signOut } from './identity/sign-out.ts';
import { cleanLines } from './messages/clean-text.ts';
import { createNamedPool, renameDevice, renameMe, renamePool } from './name-actions.ts';
import { offerFile } from './offer-file.ts';
import { addDevice } from './pairing/add-device.ts';
import { joinAccount } from './pairing/join-account.ts';
import { failure, type Outcome, type PairingAttempt } from './pairing/pairing-attempt.ts';
import type { PoolRoom } from './pool/pool-room.ts';
import type { Platform } from './ports.ts';
import type { NodeConnection } from './session/node-connection.ts';
import { openNodeConnection } from './session/open-node-connection.ts';
import type { ActionResult, FileSource, Id, Rockpool } from './view.ts';

const LATER_PARTS_DELAY_MS = 10_000;

const laterActions = () => import('./later-actions.ts');
const paperKeys = () => import('./identity/paper-keys.ts');
const loadLaterParts = () => void Promise.allSettled([laterActions(), paperKeys()]);

/** Starts the engine on this platform. It opens its store and connects on its own. */
export function createRockpool(platform: Platform): Rockpool {
  return rockpoolOf(new Engine(platform));
}

export function rockpoolOf(engine: Engine): Rockpool {
  const started = engine.start();
  let last: Promise<unknown> = started;
  void started.then(() => checkInvite(engine)).catch(() => {});
  // An open page needs them when its servers have gone, or have only the files of a newer release.
  engine.platform.clock.after(LATER_PARTS_DELAY_MS, loadLaterParts);

  /** Runs passkey ceremonies and joins one after another. An unexpected exception becomes an error result. */
  function runInOrder<T>(run: () => Promise<ActionResult<T>>): Promise<ActionResult<T>> {
    const mine = last.then(run).catch(unexpected).then(withFreshView);
    last = mine;
    return mine;
  }

  /** Publishes the view first, so that the caller of an action finds its effect there. */
  function withFreshView<T>(result: ActionResult<T>): ActionResult<T> {
    engine.publishNow();
    return (!result.ok && result.error.code === 'OFFLINE' && refusalOf(engine)) || result;
  }

  /**
   * Runs a pairing after earlier actions. Later actions do not wait for it, because comparing digits may take
   * minutes.
   */
  function pair(
    flow: (attempt: PairingAttempt) => Promise<Outcome<unknown>>,
  ): Promise<ActionResult> {
    return last
      .then(() => engine.pairing.run(flow))
      .catch(unexpected)
      .then(withFreshView);
  }

  async function withRoom<T>(
    poolId: Id,
    run: (room: PoolRoom) => Promise<ActionResult<T>>,
    sends = true,
  ): Promise<ActionResult<T>> {
    await engine.replacing;
    const room = engine.rooms.get(poolId);
    if (room === undefined || !room.isMember) return failed('CHAIN_UNKNOWN');
    if (sends && room.isSendingPaused) return failed('CHAIN_FORK');
    return run(room).catch(unexpected).then(withFreshView);
  }

  return {
    view: () => engine.view(),
    subscribe: (listener) => engine.subscribe(listener),
    createAccount: () => runInOrder(() => engine.whileSigningIn(() => registerAccount(engine))),
    signIn: (lifeMs) => runInOrder(() => signInBy(engine, () => signIn(engine, lifeMs))),
    recoverAccount: (typed, makesPasskey) =>
      runInOrder(async () => {
        const { recoverAccount: run } = await paperKeys();
        return signInBy(engine, () => run(engine, typed, makesPasskey));
      }),
    linkThisDevice: () => pair((attempt) => joinAccount(engine, attempt)),
    addDevice: (code) => pair((attempt) => addNewDevice(engine, attempt, code)),
    answerDigits: (same) => engine.pairing.answerDigits(same),
    cancelLinking: () => void engine.pairing.cancel(),
    ...accountActions(engine, runInOrder),
    acceptInvite: (fragment) => runInOrder(() => acceptInvite(engine, fragment)),
    dismissArrival: () => engine.arrival.forget(),
    createPool: (name) => runInOrder(() => createNamedPool(engine, name)),
    ...poolActions(engine, withRoom, runInOrder),
    ...longActions(engine, withFreshView),
    hideAddress: (hides) =>
      runInOrder(async () => {
        await engine.paths.hideAddress(hides);
        return succeeded();
      }),
    renameMe: (name, hue) => runInOrder(() => renameMe(engine, name, hue)),
    renameDevice: (name) => runInOrder(() => renameDevice(engine, name)),
    showOlder: (poolId) => engine.rooms.get(poolId)?.showOlder(),
    setActivePool: (poolId) => {
      for (const room of engine.rooms.values()) {
        if (room.unread.setOnScreen(room.id === poolId)) room.pathsChanged();
      }
    },
    stop: async () => {
      await started.catch(() => {});
      await engine.stop();
    },
  };
}

/** Servers that refuse this device answer no request, but they can be reached. */
function refusalOf({ session }: Engine): ReturnType<typeof failed> | undefined {
  const { isDeviceUnknown, isSuspended } = session.view();
  if (isSuspended) return failed('AUTH_SUSPENDED');
  return isDeviceUnknown ? failed('AUTH_DEVICE_UNKNOWN') : undefined;
}

type WithRoom = <T>(
  poolId: Id,
  run: (room: PoolRoom) => Promise<ActionResult<T>>,
  sends?: boolean,
) => Promise<ActionResult<T>>;
type RunInOrder = <T>(run: () => Promise<ActionResult<T>>) => Promise<ActionResult<T>>;

type LaterActions = Awaited<ReturnType<typeof laterActions>>;

function accountActions(engine: Engine, runInOrder: RunInOrder) {
  const change = <T>(run: (changes: LaterActions) => Promise<ActionResult<T>>) =>
    runInOrder(() => laterActions().then(run));
  return {
    shutOutDevice: (device, passkey) =>
      change(({ shutOutDevice }) => shutOutDevice(engine, device, passkey)),
    createPasskey: () => change(({ createPasskey }) => createPasskey(engine)),
    addPasskey: (passkey) => change(({ addPasskey }) => addPasskey(engine, passkey)),
    removePasskey: (passkey) => change(({ removePasskey }) => removePasskey(engine, passkey)),
    findPaperKeyUse: async (afterMs) => (await laterActions()).findPaperKeyUse(engine, afterMs),
    undoPaperKeyUse: (afterMs) => change((later) => later.undoPaperKeyUse(engine, afterMs)),
    closeAccount: () => change(({ closeAccount }) => closeAccount(engine)),
    createPaperKey: async () => (await paperKeys()).createPaperKey(engine),
    addPaperKey: (text) => runInOrder(async () => (await paperKeys()).addPaperKey(engine, text)),
    removePaperKey: () => runInOrder(async () => (await paperKeys()).removePaperKey(engine)),
    signOut: () => runInOrder(() => signOut(engine)),
  } satisfies Partial<Rockpool>;
}

function poolActions(engine: Engine, withRoom: WithRoom, runInOrder: RunInOrder) {
  const change = <T>(run: (actions: LaterActions) => Promise<ActionResult<T>>) =>
    runInOrder(() => laterActions().then(run));
  return {
    invite: (poolId, uses) =>
      withRoom(poolId, (room) => runInOrder(() => createInvite(engine, room, uses))),
    withdrawInvite: (poolId, inviteId) =>
      withRoom(poolId, (room) => change((later) => later.withdrawInvite(engine, room, inviteId))),
    endMembership: (poolId, userId) =>
      withRoom(
        poolId,
        (room) => change((later) => later.endMembership(engine, room, userId)),
        false,
      ),
    setRole: (poolId, userId, role) =>
      withRoom(poolId, (room) => change((later) => later.setRole(engine, room, userId, role))),
    ignore: (poolId, userId, how) =>
      withRoom(poolId, (room) => room.ignore(userId, how).then(() => succeeded()), false),
    sendText: (poolId, text) => withRoom(poolId, (room) => sendText(room, text)),
    offerFile: (poolId, file, options) =>
      withRoom(poolId, (room) => offerFile(engine, room, { ...options, source: file })),
    fetchFile: (poolId, entryId) =>
      withRoom(poolId, async (room) => fetchFile(engine, room, entryId), false),
    openFile: (poolId, entryId) =>
      withRoom(poolId, async (room) => openFile(engine, room, entryId), false),
    renamePool: (poolId, name) => withRoom(poolId, (room) => renamePool(room, name)),
  } satisfies Partial<Rockpool>;
}

function longActions(
  engine: Engine,
  withFreshView: <T>(result: ActionResult<T>) => ActionResult<T>,
) {
  return {
    checkConnection: () =>
      laterActions()
        .then(async (later) => succeeded(await later.checkConnection(engine)))
        .catch(unexpected),
    administer: (request) =>
      laterActions()
        .then(({ administer }) => administer(engine.session, request))
        .catch(unexpected),
    exportPools: () =>
      laterActions()
        .then(async ({ exportPools }) => succeeded(await exportPools(engine)))
        .catch(unexpected),
    importPools: (files, onProgress) =>
      laterActions()
        .then(({ importPools }) => importPools(engine, files, onProgress))
        .then((report) => (report ? succeeded(report) : failed('IMPORT_NOTHING')), unexpected)
        .then(withFreshView),
  } satisfies Partial<Rockpool>;
}

function unexpected(cause: unknown): ReturnType<typeof failed> {
  const name = cause instanceof Error ? cause.name : '';
  return failed(name === 'QuotaExceededError' ? 'STORE_FULL' : 'DEVICE_FAILED');
}

/** Says that an invite is no longer valid before a person makes a passkey for it. */
async function checkInvite(engine: Engine): Promise<void> {
  const arrival = engine.arrival.secret;
  if (arrival.kind !== 'invite') return;
  const connection = await engine.session.connection(engine.account() ? 'auth' : 'hello');
  if (connection === undefined) return;
  const preview = await proveInvite(engine, connection, arrival.invite);
  if (preview === 'offline' || preview.ok || ERRORS[preview.code].retry !== 'never') return;
  const { message, remedy } = inviteFailed(engine, arrival.invite, preview).error;
  engine.arrival.refuse(arrival.invite, `${message} ${remedy}`);
}

/** Nodes do not tell a stranger whether the pool exists. */
function inviteFailed(
  engine: Engine,
  invite: InviteLink,
  refusal: Refusal | 'offline',
): ReturnType<typeof failed> {
  if (isOfOtherCluster(engine, invite)) return failed('INVITE_ELSEWHERE');
  const isEnded = refusal !== 'offline' && refusal.code === 'CHAIN_UNKNOWN';
  return isEnded ? failed('INVITE_ENDED') : failedBy(refusal);
}

function isOfOtherCluster({ session }: Engine, { realm }: InviteLink): boolean {
  return session.hello !== undefined && !equalBytes(session.hello.realm, realm);
}

async function registerAccount(engine: Engine): Promise<ActionResult> {
  const arrival = engine.arrival.secret;
  if (await pairedMeanwhile(engine)) return succeeded();
  const isAdmitted = arrival.kind === 'firstAdmin' || arrival.kind === 'invite';
  if (!isAdmitted && engine.session.view().register !== 'everybody')
    return failed('AUTH_ADMISSION');
  if ((await engine.session.connection('hello')) === undefined) return failed('OFFLINE');
  const connection = await openNodeConnection(engine.platform);
  if (connection === undefined) return failed('OFFLINE');
  try {
    return await registerWithConnection(engine, connection, arrival);
  } finally {
    connection.close();
  }
}

const FIRST_ADMIN_REFUSED: ActionResult = {
  ok: false,
  error: {
    code: 'AUTH_ADMISSION',
    message: 'An account was already created with this link, or the link is older than an hour.',
    remedy: 'If the account is yours, sign in. Otherwise ask for a new link.',
  },
};

async function registerWithConnection(
  engine: Engine,
  connection: NodeConnection,
  arrival: ArrivalSecret,
): Promise<ActionResult> {
  if (arrival.kind === 'firstAdmin') {
    const created = await createAccount(engine, connection, { by: 'token', token: arrival.token });
    if (created.ok) engine.arrival.forget();
    return !created.ok && created.error.code === 'AUTH_ADMISSION' ? FIRST_ADMIN_REFUSED : created;
  }
  if (arrival.kind !== 'invite') return createAccount(engine, connection, { by: 'nobody' });
  // Check the invite before asking for a passkey.
  const preview = await proveInvite(engine, connection, arrival.invite);
  if (preview === 'offline' || !preview.ok) return inviteFailed(engine, arrival.invite, preview);
  const created = await createAccount(engine, connection, { by: 'invite', invite: arrival.invite });
  return created.ok ? withoutValue(await acceptInvite(engine)) : created;
}

/** Cancels pairing, because a device has one account. True if the pairing succeeded before it was cancelled. */
async function pairedMeanwhile(engine: Engine): Promise<boolean> {
  const before = engine.account();
  await engine.pairing.cancel();
  return engine.account() !== before;
}

function signInBy(engine: Engine, run: () => Promise<ActionResult>): Promise<ActionResult> {
  return engine.whileSigningIn(() => signInHere(engine, run));
}

async function signInHere(engine: Engine, run: () => Promise<ActionResult>): Promise<ActionResult> {
  if (await pairedMeanwhile(engine)) return succeeded();
  const done = await run();
  if (done.ok && engine.arrival.secret.kind === 'firstAdmin') engine.arrival.forget();
  if (!done.ok || engine.arrival.secret.kind !== 'invite') return done;
  return withoutValue(await acceptInvite(engine));
}

async function addNewDevice(
  engine: Engine,
  attempt: PairingAttempt,
  typed: string | undefined,
): Promise<Outcome<unknown>> {
  const arrival = engine.arrival.secret;
  if (engine.account() === undefined) return failure('AUTH_REQUIRED');
  if (typed !== undefined) return addDevice(engine, attempt, typed);
  if (arrival.kind !== 'newDevice') return failure('LINK_UNKNOWN');
  // The pairing code is valid for one attempt, successful or not.
  engine.arrival.forget();
  return addDevice(engine, attempt, arrival.link.code, arrival.link);
}

function withoutValue(result: ActionResult<unknown>): ActionResult {
  return result.ok ? succeeded() : result;
}

/** Without a link, the one with which the page was opened. */
async function acceptInvite(
  engine: Engine,
  fragment?: string,
): Promise<ActionResult<{ readonly poolId: Id }>> {
  const arrival = fragment === undefined ? engine.arrival.secret : readArrival(fragment);
  if (arrival.kind !== 'invite' || engine.account() === undefined) return failed('AUTH_ADMISSION');
  if (isOfOtherCluster(engine, arrival.invite)) return failed('INVITE_ELSEWHERE');
  const { pool } = arrival.invite;
  const done = engine.isMemberOf(pool)
    ? succeeded({ poolId: toHex(pool[1]) })
    : await joinPool(engine, arrival.invite);
  if (done.ok) engine.arrival.forget();
  return done;
}

async function sendText(
  room: PoolRoom,
  text: string,
): Promise<ActionResult<{ readonly entryId?: Id }>> {
  const clean = cleanLines(text);
  if (clean === '') return succeeded({});
  if (utf8(clean).length > MESSAGE_TEXT_BYTES_MAX) return failed('PROTOCOL_TOO_LARGE');
  return succeeded({ entryId: await room.write('text', { v: 1, text: clean }) });
}

async function fetchFile(engine: Engine, room: PoolRoom, entryId: Id): Promise<ActionResult> {
  const file = room.files.ofEntry(entryId);
  if (file === undefined) return failed('CHAIN_UNKNOWN');
  await engine.swarm.fetch(room.id, file.root, file.size);
  return succeeded();
}

async function openFile(
  engine: Engine,
  room: PoolRoom,
  entryId: Id,
): Promise<ActionResult<FileSource>> {
  const entry = room.entry(entryId);
  const file = engine.swarm.file(room.files.ofEntry(entryId)?.id ?? '');
  if (entry?.kind !== 'file' || file === undefined || !file.complete) return failed('FILE_BLOCK');
  const { blobs } = engine.platform;
  return succeeded<FileSource>({
    name: entry.name,
    size: entry.size,
    mediaType: entry.mediaType,
    blobName: file.blob,
    read: (offset, length) =>
      file.size === 0
        ? Promise.resolve(new Uint8Array(0))
        : blobs.read(file.blob, offset, Math.min(length, file.size - offset)),
  });
}
