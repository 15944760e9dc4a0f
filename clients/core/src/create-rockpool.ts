// The public API of the engine. Actions never throw; a failure is a value with a message for people.

import type { Platform } from './base/ports.ts';
import { failed, succeeded } from './base/result.ts';
import { Engine } from './engine/engine.ts';
import type { OwnDevices } from './features/own-devices/own-devices.ts';
import { createInvite } from './features/pools/create.ts';
import {
  createNamedPool,
  renameDevice,
  renameMe,
  renamePool,
} from './features/profiles/profiles.ts';
import type { ConversationActions } from './features/search/api.ts';
import { joinAccount } from './features/sign-in/join-account.ts';
import { signIn } from './features/sign-in/passkey-sign-in.ts';
import {
  acceptInvite,
  addNewDevice,
  checkInvite,
  registerAccount,
  signInBy,
} from './features/sign-in/sign-in.ts';
import type { Outcome, PairingAttempt } from './identity/pairing/pairing-attempt.ts';
import { signOut } from './identity/sign-out.ts';
import { liveActions } from './live-actions.ts';
import type { PoolRoom } from './pool/pool-room.ts';
import type { ActionResult, Id, Rockpool } from './view/client.ts';

const LATER_PARTS_DELAY_MS = 10_000;

const laterActions = () => import('./later-actions.ts');
const ownActions = () => import('./engine/own-parts.ts');
const paperKeys = () => import('./identity/paper-keys.ts');
const loadLaterParts = () => void Promise.allSettled([laterActions(), paperKeys(), ownActions()]);

/** Starts the engine on this platform. It opens its store and connects on its own. */
export function createRockpool(platform: Platform): Rockpool {
  return rockpoolOf(new Engine(platform));
}

export function rockpoolOf(engine: Engine): Rockpool {
  const started = engine.start();
  let last: Promise<unknown> = started;
  void started.then(() => checkInvite(engine)).catch(() => {});
  // An open page needs them when its servers have gone, or have only the files of a newer release.
  const cancelLaterParts = engine.platform.clock.after(LATER_PARTS_DELAY_MS, loadLaterParts);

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
    run: (room: PoolRoom, own: OwnDevices) => Promise<ActionResult<T>>,
    sends = true,
  ): Promise<ActionResult<T>> {
    await engine.replacing;
    const room = engine.rooms.get(poolId);
    if (!room?.isMember || engine.own === undefined) return failed('CHAIN_UNKNOWN');
    if (sends && room.isSendingPaused) return failed('CHAIN_FORK');
    return run(room, engine.own).catch(unexpected).then(withFreshView);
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
    ...textAndFileActions(engine, withRoom, withFreshView),
    ...conversationActions(engine, withRoom, withFreshView),
    ...liveActions(withRoom),
    ...longActions(engine, withFreshView),
    ...pathActions(engine, runInOrder),
    renameMe: (name, hue) => runInOrder(() => renameMe(engine, name, hue)),
    renameDevice: (name) => runInOrder(() => renameDevice(engine, name)),
    setPicture: (image) => runInOrder(async () => (await ownActions()).setPicture(engine, image)),
    ...notificationActions(engine, withRoom, withFreshView),
    ...viewActions(engine),
    stop: async () => {
      cancelLaterParts();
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
  run: (room: PoolRoom, own: OwnDevices) => Promise<ActionResult<T>>,
  sends?: boolean,
) => Promise<ActionResult<T>>;
type RunInOrder = <T>(run: () => Promise<ActionResult<T>>) => Promise<ActionResult<T>>;

type LaterActions = Awaited<ReturnType<typeof laterActions>>;

function accountActions(engine: Engine, runInOrder: RunInOrder) {
  const change = <T>(run: (changes: LaterActions) => Promise<ActionResult<T>>) =>
    runInOrder(() => laterActions().then(run));
  return {
    shutOutDevice: (device, passkey, others = []) =>
      change(({ shutOutDevices }) => shutOutDevices(engine, [device, ...others], passkey)),
    completeRemovals: () => change(({ completeRemovals }) => completeRemovals(engine)),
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

function pathActions(engine: Engine, runInOrder: RunInOrder) {
  return {
    hideAddress: (hides) =>
      runInOrder(async () => {
        await engine.paths.hideAddress(hides);
        return succeeded();
      }),
    relaying: async () =>
      succeeded({ ...engine.relayQuota.view(), pairs: engine.mesh.relayedPairs() }),
    setRelayQuota: (bytesPerDay) =>
      runInOrder(async () =>
        (await engine.relayQuota.set(bytesPerDay)) ? succeeded() : failed('SIZE_INVALID'),
      ),
  } satisfies Partial<Rockpool>;
}

function poolActions(engine: Engine, withRoom: WithRoom, runInOrder: RunInOrder) {
  const change = <T>(run: (actions: LaterActions) => Promise<ActionResult<T>>) =>
    runInOrder(() => laterActions().then(run));
  const withOthers: WithRoom = (poolId, run, sends) =>
    withRoom(
      poolId,
      async (room, own) => (room.isOwn ? failed('POOL_IS_OWN') : run(room, own)),
      sends,
    );
  return {
    invite: (poolId, uses) =>
      withOthers(poolId, (room) => runInOrder(() => createInvite(engine, room, uses))),
    withdrawInvite: (poolId, inviteId) =>
      withOthers(poolId, (room) => change((later) => later.withdrawInvite(engine, room, inviteId))),
    endMembership: (poolId, userId) =>
      withOthers(
        poolId,
        (room) => change((later) => later.endMembership(engine, room, userId)),
        false,
      ),
    setRole: (poolId, userId, role) =>
      withOthers(poolId, (room) => change((later) => later.setRole(engine, room, userId, role))),
    ignore: (poolId, userId, how) =>
      withOthers(
        poolId,
        (room) => room.values.setIgnored(userId, how).then(() => succeeded()),
        false,
      ),
    dismissReport: (poolId, reportId) =>
      withRoom(
        poolId,
        async (room) => {
          if (room.view().reports?.some(({ id }) => id === reportId))
            await room.values.dismissReport(reportId);
          return succeeded();
        },
        false,
      ),
    decideUnconfirmed: (poolId, questionId, keeps) =>
      withOthers(poolId, async ({ review }) =>
        (await review.decide(questionId, keeps)) ? succeeded() : failed('MESSAGE_UNKNOWN'),
      ),
    shareDraft: (poolId, text, replyTo) =>
      withRoom(poolId, async (room) => (await ownActions()).shareDraft(room, text, replyTo), false),
    saveEntry: (poolId, entryId) =>
      withRoom(
        poolId,
        async (room) => (await ownActions()).saveEntry(engine, room, entryId),
        false,
      ),
    keepPool: (poolId, isKept) =>
      withOthers(poolId, (room) => room.values.setKept(isKept).then(() => succeeded()), false),
    hasServerAnchor: () =>
      laterActions()
        .then(async (later) => (await later.findServerAnchor(engine)) !== undefined)
        .catch(() => false),
    addServerAnchor: (poolId) =>
      withOthers(poolId, (room) => change((later) => later.addServerAnchor(engine, room))),
    renamePool: (poolId, name) => withOthers(poolId, (room) => renamePool(room, name)),
  } satisfies Partial<Rockpool>;
}

function textAndFileActions(
  engine: Engine,
  withRoom: WithRoom,
  withFreshView: <T>(result: ActionResult<T>) => ActionResult<T>,
) {
  const here: WithRoom = (poolId, run) => withRoom(poolId, run, false);
  const withFiles = async <T>(run: (files: OwnDevices['files']) => Promise<ActionResult<T>>) =>
    engine.own
      ? run(engine.own.files).catch(unexpected).then(withFreshView)
      : failed('AUTH_REQUIRED');
  return {
    sendText: (poolId, text, options) =>
      withRoom(poolId, async (room, own) => {
        const sent = await own.actions.sendText(room, text, options);
        if (sent.ok && sent.value.entryId !== undefined) own.onSent(room, sent.value.entryId);
        return sent;
      }),
    offerFile: (poolId, source, options) =>
      withRoom(poolId, (room, own) => own.actions.offerFile(engine, room, { ...options, source })),
    fetchFile: (poolId, entryId) =>
      here(poolId, async ({ files }) =>
        (await files.fetch(entryId)) ? succeeded() : failed('CHAIN_UNKNOWN'),
      ),
    openFile: (poolId, entryId, options) =>
      here(poolId, (room, own) => own.actions.openFile(engine, room, entryId, options)),
    pauseFile: (poolId, entryId) => here(poolId, (room, own) => own.files.pause(room, entryId)),
    deleteFileHere: (poolId, entryId) =>
      here(poolId, (room, own) => own.files.deleteHere(room, entryId)),
    keepFile: (poolId, entryId, isKept) =>
      here(poolId, (room, own) => own.files.keep(room, entryId, isKept)),
    noteSaved: (poolId, entryId, savedAs) =>
      here(poolId, (room, own) => own.files.noteSaved(room, entryId, savedAs)),
    createFileLink: (...given) => withFiles(({ links }) => links.here.create(...given)),
    fileLinks: () => withFiles(async ({ links }) => succeeded(await links.list())),
    revokeFileLink: (id) =>
      withFiles(async ({ links }) =>
        (await links.revoke(id)) ? succeeded() : failed('FILE_LINK_UNKNOWN'),
      ),
    storage: () => withFiles(async ({ cache }) => succeeded(await cache.view())),
    setFileSettings: (settings) => withFiles((files) => files.setSettings(settings)),
    freeUp: (bytes, poolId) =>
      withFiles(async ({ cache }) => succeeded({ freedBytes: await cache.freeUp(bytes, poolId) })),
  } satisfies Partial<Rockpool>;
}

function conversationActions(
  engine: Engine,
  withRoom: WithRoom,
  withFreshView: <T>(result: ActionResult<T>) => ActionResult<T>,
): ConversationActions {
  type Action<A extends unknown[], T> = (room: PoolRoom, ...rest: A) => Promise<ActionResult<T>>;
  const inPool =
    <A extends unknown[], T>(pick: (all: OwnDevices['actions']) => Action<A, T>, sends = true) =>
    (poolId: Id, ...rest: A) =>
      withRoom(poolId, (room, own) => pick(own.actions)(room, ...rest), sends);
  const withOwn = async <T>(run: (own: OwnDevices) => Promise<T>) =>
    engine.own
      ? run(engine.own).then((value) => succeeded(value), unexpected)
      : failed('AUTH_REQUIRED');
  return {
    editText: inPool((all) => all.editText),
    retract: inPool((all) => all.retract),
    react: inPool((all) => all.react),
    markEntry: inPool((all) => all.markEntry),
    markSeen: inPool((all) => all.markSeen),
    setRules: inPool((all) => all.setRules),
    setPoolPicture: inPool((all) => all.setPoolPicture),
    setAlias: inPool((all) => all.setAlias),
    setAliasPicture: inPool((all) => all.setAliasPicture),
    setKeptDaysHere: inPool((all) => all.setKeptDaysHere, false),
    showFrom: (poolId, from) =>
      withRoom(poolId, (room, own) => own.search.showFrom(room, from), false).then(withFreshView),
    search: (query) => withOwn((own) => own.search.run(query)),
    shareSeen: (isShared) =>
      withOwn((own) => own.shareSeen(isShared).then(() => undefined)).then(withFreshView),
  };
}

function notificationActions(
  engine: Engine,
  withRoom: WithRoom,
  withFreshView: <T>(result: ActionResult<T>) => ActionResult<T>,
) {
  type Parts = Awaited<ReturnType<typeof ownActions>>;
  const withOwn = <T>(run: (parts: Parts, own: OwnDevices) => Promise<ActionResult<T>>) =>
    ownActions()
      .then((parts) => (engine.own ? run(parts, engine.own) : failed('AUTH_REQUIRED')))
      .catch(unexpected)
      .then(withFreshView);
  return {
    setNotifyLevel: (poolId, level) =>
      withRoom(poolId, async (room) => (await ownActions()).setNotifyLevel(room, level), false),
    setQuietHours: (hours) => withOwn((parts, own) => parts.setQuietHours(own, hours)),
    pushKey: () => withOwn((parts, own) => parts.pushKey(own)),
    setPushSubscription: (subscription) =>
      withOwn((parts, own) => parts.setPushSubscription(own, subscription)),
  } satisfies Partial<Rockpool>;
}

function viewActions(engine: Engine) {
  return {
    transfers: () => engine.own?.files.transfers() ?? [],
    stopWaiting: () => engine.own?.firstSync.end(),
    dismissRemoval: (poolId) => engine.own?.removalNotes.dismiss(poolId),
    showOlder: (poolId) => engine.rooms.get(poolId)?.parts.entries.window.showOlder(),
    markShown: (poolId, entryIds) => {
      const unread = engine.rooms.get(poolId)?.unread;
      if (entryIds === 'all') unread?.markAll();
      else unread?.markShown(entryIds);
    },
    setActivePool: (poolId, alsoShown = [], scrolled = []) => {
      for (const room of engine.rooms.values()) {
        const isShown = room.id === poolId || alsoShown.includes(room.id);
        room.unread.setOnScreen(isShown && !scrolled.includes(room.id));
        if (isShown && room.isOwn) room.unread.markLogs(room.logs.ownKeys);
      }
      engine.own?.pools.setActive(poolId);
    },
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
    handOver: (handed, events) =>
      laterActions()
        .then(({ handOver }) => handOver(engine, handed, events))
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
