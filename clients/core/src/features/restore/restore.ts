// Connects saving and restoring to the engine: schedules a sync run when values or pools change, and shows the state of
// the restore.

import { equalRefs, toHex } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { isNewAccount, passkeysOf } from '../../identity/chains/placeholder.ts';
import { newestState, type UserChain } from '../../identity/chains/stored-chain.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { PoolPlugin } from '../../pool/pool-plugin.ts';
import { ORDER_SECTION } from '../../pool/pool-values.ts';
import { isStanding } from '../../pool/standing-records.ts';
import { restoreWithPaperKey, setRestorable, switchOwnPool } from './actions.ts';
import type { RestoreView, restore } from './api.ts';
import { SAVE_DELAY_MS, SLOW_SAVE_DELAY_MS } from './limits.ts';
import { lookUp } from './look-up.ts';
import { UNSAVED_SECTION } from './saved-values.ts';
import { SyncRuns } from './sync-runs.ts';

export function start(
  engine: FeatureContext,
  signIn: SignIn,
): DevicePluginOf<typeof restore, OpenPool> {
  const syncRuns = new SyncRuns(engine, signIn);
  const { user } = signIn.account;
  signIn.personKeys.lookUp = (users) => lookUp(engine, signIn, users);
  signIn.personKeys.preparedPushes = (pool) => syncRuns.preparedPushes(pool);
  return {
    actions: {
      setRestorable: (isOn) => setRestorable(engine, syncRuns, isOn === true),
      restoreWithPaperKey: (text) => restoreWithPaperKey(engine, syncRuns, text),
    },
    load: async () => {
      await Promise.all([syncRuns.keyrings.load(), syncRuns.trials.load()]);
    },
    pool: (openPool, summary) => {
      if (summary?.isUnopened) syncRuns.list.onFirstOpening(openPool);
      return inPool(syncRuns, openPool);
    },
    me: () => {
      const chain = engine.chains.user(user);
      const awaitedPools = syncRuns.list.awaited();
      const isAwaiting = awaitedPools.length > 0;
      const isFilling = isAwaiting && syncRuns.isRestored && engine.session.online;
      const isOffered = chain && (syncRuns.isOn || syncRuns.service.hasBackup);
      return {
        ...(isAwaiting && { awaitedPools }),
        ...(isOffered && {
          restore: { ...viewOf(syncRuns, chain), ...(isFilling && { isFetching: true }) },
        }),
      };
    },
    onPoolsRead: () => syncRuns.list.onPoolsRead(),
    onNewDevice: (secrets) => {
      const [openPool, chain] = [syncRuns.ownPool, engine.chains.user(user)];
      if (openPool === undefined || chain === undefined) return;
      if (!isNewAccount(chain)) return syncRuns.onNewDevice(secrets);
      if (secrets.firstOpeners === undefined) return;
      const work = [
        syncRuns.keyrings.add(chain, { openers: secrets.firstOpeners }),
        switchOwnPool(openPool, true),
      ];
      logOf(engine.platform, 'restore').spawn(
        Promise.all(work),
        'Saving for a new device was not turned on.',
      );
    },
    onOnline: () => syncRuns.lookUpAgain(),
    // The backup is checked again when one of the person's devices goes offline. A phone may have saved changes there
    // and gone offline without ever connecting to this device.
    onServerFrame: (frame) => {
      if (frame.type === 'onlineChanged' && frame.down.length > 0 && equalRefs(frame.pool, user))
        syncRuns.lookUpAgain();
    },
    onValuesChanged: (section, _, from) => {
      syncRuns.list.onValuesChanged();
      // A change in the order of pools needs no new run, because the run that changes it also saves it.
      if ([UNSAVED_SECTION, ORDER_SECTION].includes(section) || !syncRuns.isWorking) return;
      if (syncRuns.ownPool?.isHidden) return void syncRuns.task.run();
      syncRuns.task.runAfter(from || section === 'transfer' ? SLOW_SAVE_DELAY_MS : SAVE_DELAY_MS);
    },
  };
}

function inPool(syncRuns: SyncRuns, openPool: OpenPool): PoolPlugin {
  const mark = (delayMs: number) => {
    if (openPool.isPassive) return;
    syncRuns.due.add(openPool);
    if (syncRuns.isWorking) syncRuns.task.runAfter(delayMs);
  };
  openPool.events.on('active', () => mark(0));
  openPool.events.on('membersChanged', () => mark(0));
  if (openPool.isOwn) {
    openPool.events.on('awayChanged', () => syncRuns.lookUpAgain());
    openPool.events.on('published', ({ backup }) => syncRuns.onSwitch(backup?.isOn));
  }
  return {
    readers: [
      { add: (record, isNew) => void (isNew && isStanding(record) && mark(SAVE_DELAY_MS)) },
    ],
    hasWork: () => syncRuns.due.has(openPool) && syncRuns.isWorking && syncRuns.state !== 'failed',
    stop: () => syncRuns.onClosed(openPool),
  };
}

function viewOf(
  { keyrings, trials, isOn, isRestored, isFetching, state, service }: SyncRuns,
  chain: UserChain,
): RestoreView {
  const whileUsable =
    service.isUsable && trials.dueOpeners(chain).length === 0 ? state : 'checking';
  const { recoverySeq, recovery } = newestState(chain);
  const credentials = passkeysOf(chain);
  const ids = credentials.map(({ id }) => id);
  const withoutOpener = ids.filter((id) => !keyrings.hasOpener(chain, id)).map(toHex);
  const withoutSecret = ids.filter((id) => trials.gaveNoSecret(id)).map(toHex);
  return {
    isOn,
    state: service.offer === undefined || service.hasBackup ? whileUsable : 'failed',
    openingPasskeys: ids.length - withoutOpener.length,
    passkeys: credentials.length,
    ...(withoutOpener.length > 0 && { withoutOpener }),
    ...(withoutSecret.length > 0 && { withoutSecret }),
    paperKeyOpens: recovery !== undefined && recoverySeq !== undefined,
    ...(keyrings.isLocked && { isLocked: true }),
    ...(isFetching && { isFetching }),
    ...(isRestored && { isRestored }),
  };
}
