// Runs the engine without a window. Pairs this device if necessary, then reports updates and handles the requests of
// commands until the agent is stopped.

import {
  type AlwaysOnUpdate,
  type ClientView,
  createRockpool,
  type LinkingView,
  Log,
  type Platform,
  type Rockpool,
  withAlwaysOn,
} from '@rockpool/client-core';
import { AgentError } from '../platform/agent-errors.ts';
import { releaseMemorySoon } from '../platform/release-memory.ts';
import { type AgentMode, storeBytes } from './always-on-settings.ts';
import { startControlServer } from './control-server.ts';
import { type AgentInvite, createInvitedAccount, joinWithAccount } from './join-by-invite.ts';
import { pairDevice } from './pair-device.ts';
import { type PoolWarning, WarningReport } from './pool-warnings.ts';
import { EntryReport, type Update } from './report-entries.ts';
import type { AgentDeps, LoadedFeatures, Notice, Service } from './running-features.ts';
import { RunningFeatures } from './running-features.ts';
import { NAME_WAIT_MS, UpdateDelay } from './update-delay.ts';
import { throwIfRefused, waitForView, waitForViewUpTo } from './wait-for-view.ts';

/** Shows the agent's output to a person or a program. */
export interface AgentScreen {
  linking(step: LinkingView): void;
  /** Asks whether the other device shows the same digits. Resolves to undefined if there is nobody to ask. */
  confirmDigits(digits: string, signal: AbortSignal): Promise<boolean | undefined>;
  /** Shows the paper key of the account that is about to be created. The key is not stored anywhere else. */
  paperKey?(text: string): void;
  /** Shows whether the servers keep a backup of "My devices" for the first account. */
  restorable?(isOn: boolean): void;
  /** Explains why the agent keeps running without using the invite link that it was started with. */
  inviteUnused?(message: string): void;
  linked(view: ClientView): void;
  /** Called if this device's sign-in ended at `atMs`. The device can be paired again. */
  signInEnded(atMs: number): void;
  update(update: Update): void;
  /** Shows a notice from a feature. */
  notice?(notice: Notice): void;
  warning?(warning: PoolWarning): void;
  /** Is called before the other methods, but only if the agent is always on or has a disk limit. */
  mode?(mode: AgentMode): void;
  alwaysOn?(update: AlwaysOnUpdate): void;
  /** Called after every change of the view. */
  status(view: ClientView): void;
}

export interface RunAgentOptions {
  readonly platform: Platform;
  readonly dataDirectory: string;
  readonly features: LoadedFeatures;
  readonly screen: AgentScreen;
  /** Whether to hide this device's address by connecting only through a relay. Undefined keeps the saved setting. */
  readonly hideAddress: boolean | undefined;
  readonly mode?: AgentMode;
  /** If an invite is given, the platform's `arrivalFragment` must be the fragment of the invite link. */
  readonly invite?: AgentInvite | undefined;
  readonly receiveInto?: AgentDeps['receiveInto'];
  /** Aborting this signal stops the agent. */
  readonly stop: AbortSignal;
  readonly signOut?: AgentDeps['signOut'];
}

/** Resolves after `stop` has aborted and the agent has stopped. Rejects with an error that failureOf() knows. */
export async function runAgent(options: RunAgentOptions): Promise<void> {
  const { platform, dataDirectory, hideAddress, screen, stop } = options;
  let checkWarnings: (() => void) | undefined;
  const features = new RunningFeatures(options.features, {
    platform,
    dataDirectory,
    tell: (notice) => screen.notice?.(notice),
    alwaysOn: options.mode?.isAlwaysOn ? options.mode : undefined,
    signOut: options.signOut,
    receiveInto: options.receiveInto,
    checkWarnings: () => checkWarnings?.(),
  });
  await features.beforeEngine();
  const rockpool = startEngine(options, features.services);
  const log = new Log(platform.log, 'agent');
  const warnings = new WarningReport();
  const warn = () => {
    const current = features.warnings(rockpool.view());
    for (const it of warnings.update(current)) screen.warning?.(it);
    for (const it of features.services) it.onWarnings?.(current);
  };
  try {
    // The setting must be saved before the engine connects to other devices.
    if (hideAddress !== undefined) await saveHideAddress(rockpool, hideAddress);
    const control = await startControlServer(dataDirectory, await features.start(rockpool));
    log.info('The control socket listens.');
    try {
      const sinceMs = await signIn(rockpool, options);
      const message =
        options.invite && (await joinWithAccount(rockpool, options.invite, sinceMs > 0));
      if (message) screen.inviteUnused?.(message);
      log.info('This device is signed in.');
      await Promise.all(features.services.map((it) => it.onSignedIn?.()));
      checkWarnings = warn;
      releaseMemorySoon();
      await showUpdate(rockpool, { sinceMs, services: features.services, warn }, options);
      for (const it of await features.beforeStop(rockpool)) screen.warning?.(it);
    } finally {
      checkWarnings = undefined;
      await control.close();
    }
  } catch (error) {
    if (!stop.aborted) throw error;
  } finally {
    log.info('The agent stops.');
    await features.stop().finally(() => rockpool.stop());
  }
}

function startEngine(
  { platform, dataDirectory, mode, screen }: RunAgentOptions,
  services: readonly Service[],
): Rockpool {
  if (mode === undefined || !(mode.isAlwaysOn || Number.isFinite(mode.diskLimitBytes)))
    return createRockpool(platform);
  screen.mode?.(mode);
  return withAlwaysOn(mode.isAlwaysOn ? { ...platform, deviceKind: 'anchor' } : platform, {
    ...mode,
    storeBytes: async () =>
      services.reduce((sum, it) => sum + (it.diskBytes?.() ?? 0), await storeBytes(dataDirectory)),
    report: (update) => screen.alwaysOn?.(update),
  });
}

async function saveHideAddress(rockpool: Rockpool, hideAddress: boolean): Promise<void> {
  const result = await rockpool.hideAddress(hideAddress);
  if (!result.ok) throw new AgentError('AGENT_FAILED', result.error.message);
}

/**
 * Pairs this device if it has no account, or creates an account with the invite. Resolves to the time from which
 * entries are reported as new.
 */
async function signIn(
  rockpool: Rockpool,
  { platform, screen, stop, invite }: RunAgentOptions,
): Promise<number> {
  const view = await waitForView(rockpool, stop, (current) => {
    return current.stage === 'starting' ? undefined : current;
  });
  if (view.stage === 'blocked') {
    throw new AgentError('AGENT_FAILED', view.capabilities.blockedBy?.reason);
  }
  if (view.stage === 'signedIn') return 0;
  if (view.signInEndedMs !== undefined) screen.signInEnded(view.signInEndedMs);
  await waitForServer(rockpool, screen, stop);
  // The invite is not used if this device's sign-in has ended, because the device still has the data of its account.
  if (invite !== undefined && view.signInEndedMs === undefined) {
    await createInvitedAccount(rockpool, invite, (text) => screen.paperKey?.(text));
    // The first account belongs to a person, so it gets a backup by default, as in the web page. A bot has no other
    // devices and needs no backup.
    if (invite.firstAdmin) screen.restorable?.((await rockpool.setRestorable(true)).ok);
    screen.linked(rockpool.view());
    return platform.clock.nowMs();
  }
  const cancel = () => rockpool.cancelLinking();
  stop.addEventListener('abort', cancel);
  try {
    await pairDevice(rockpool, {
      show: (step) => screen.linking(step),
      confirmDigits: (digits, signal) => screen.confirmDigits(digits, signal),
    });
  } finally {
    stop.removeEventListener('abort', cancel);
  }
  const pairedMs = platform.clock.nowMs();
  // Waits briefly for the account's name, which another device sends soon after pairing.
  await waitForViewUpTo(NAME_WAIT_MS, { rockpool, clock: platform.clock }, stop, ({ me }) =>
    me?.hasInventedName === true ? undefined : true,
  );
  screen.linked(rockpool.view());
  return pairedMs;
}

/** Pairing needs a connection to a server, because the server creates the pairing code. */
async function waitForServer(
  rockpool: Rockpool,
  screen: AgentScreen,
  stop: AbortSignal,
): Promise<void> {
  await waitForView(rockpool, stop, (view) => {
    screen.status(view);
    throwIfRefused(view);
    return view.server.status === 'online' ? view : undefined;
  });
}

interface UpdateSources {
  readonly sinceMs: number;
  readonly services: readonly Service[];
  warn(): void;
}

/** Resolves when `stop` aborts. Rejects with AGENT_EXPIRED or AGENT_REMOVED if the sign-in ends. */
async function showUpdate(
  rockpool: Rockpool,
  { sinceMs, services, warn }: UpdateSources,
  { platform, features, screen, stop }: RunAgentOptions,
): Promise<void> {
  const entries = new EntryReport(sinceMs, features.events);
  const update = () => {
    const view = rockpool.view();
    for (const update of delay.add(view, entries.update(view))) {
      screen.update(services.reduce((marked, it) => it.markUpdate?.(marked) ?? marked, update));
    }
    for (const service of services) service.onView?.(view);
    warn();
    screen.status(view);
  };
  const delay = new UpdateDelay(platform.clock, update);
  const unsubscribe = rockpool.subscribe(update);
  update();
  try {
    const code = await waitForView(rockpool, stop, ({ stage, server, me }) => {
      if (server.isDeviceUnknown || me?.isRemoved) return 'AGENT_REMOVED';
      return stage === 'signedOut' ? 'AGENT_EXPIRED' : undefined;
    });
    throw new AgentError(code);
  } catch (error) {
    if (!stop.aborted) throw error;
  } finally {
    unsubscribe();
    delay.stop();
  }
}
