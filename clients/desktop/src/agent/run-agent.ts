// Runs the engine without a window: links this device if necessary, reports news and handles the requests of commands
// until it is stopped.

import {
  type AlwaysOnNews,
  type ClientView,
  type Clock,
  createRockpool,
  type LinkingView,
  type Platform,
  type Rockpool,
  withAlwaysOn,
} from '@rockpool/client-core';
import { type TroubleNews, TroubleReport } from '../features/doctor/report-troubles.ts';
import { FileLimits } from '../features/files/file-limits.ts';
import { type LostOriginal, LostOriginals } from '../features/files/lost-originals.ts';
import { type FileWithoutRoom, MissingRoomReport } from '../features/files/report-missing-room.ts';
import { SavedFiles } from '../features/files/saved-files.ts';
import { TransferLimits } from '../features/limits/transfer-limits.ts';
import { type NearbyNews, OwnReceiver } from '../features/nearby/own-receiver.ts';
import { NewReports, type ReportNews } from '../features/pools/new-reports.ts';
import { SharedFolders } from '../features/shared-folders/shared-folders.ts';
import { WindowRequests } from '../features/window/requests.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { type AgentMode, storeBytes } from './always-on-settings.ts';
import { startControlServer } from './control-server.ts';
import { handleRequests } from './handle-requests.ts';
import { NAME_WAIT_MS, NewsDelay } from './news-delay.ts';
import { linkDevice } from './pair-device.ts';
import { type PoolWarning, poolWarnings, WarningReport } from './pool-warnings.ts';
import { EntryReport, type News } from './report-entries.ts';
import { waitForView } from './wait-for-view.ts';

/** Shows the agent's output to a person or a program. */
export interface AgentScreen {
  linking(step: LinkingView): void;
  /** Asks whether the other device shows the same digits. Resolves to undefined if there is nobody to ask. */
  confirmDigits(digits: string, signal: AbortSignal): Promise<boolean | undefined>;
  linked(view: ClientView): void;
  /** This device belonged to the account until then; it can be linked again. */
  signInEnded(atMs: number): void;
  news(news: News): void;
  originalLost?(news: LostOriginal): void;
  noRoom?(news: FileWithoutRoom): void;
  /** A device that is online cannot be reached, or can be reached again. */
  trouble(news: TroubleNews): void;
  report?(news: ReportNews): void;
  warning?(warning: PoolWarning): void;
  nearby?(news: NearbyNews): void;
  /** Called first, if the agent is always on or has a disk limit. */
  mode?(mode: AgentMode): void;
  alwaysOn?(news: AlwaysOnNews): void;
  /** Called after every change of the view. */
  status(view: ClientView): void;
}

export interface RunAgentOptions {
  readonly platform: Platform;
  readonly dataDirectory: string;
  readonly screen: AgentScreen;
  /** Whether to hide this device's address by connecting only through a relay. Undefined: keep the setting. */
  readonly hideAddress: boolean | undefined;
  readonly mode?: AgentMode;
  /** Aborts when the agent should stop. */
  readonly stop: AbortSignal;
}

/** Resolves after `stop` has aborted and the agent has stopped. Rejects with an error that failureOf() knows. */
export async function runAgent(options: RunAgentOptions): Promise<void> {
  const { dataDirectory, hideAddress, screen, stop } = options;
  const transferLimits = await TransferLimits.load(options.platform);
  const folders = await SharedFolders.load({
    store: options.platform.store,
    dataDirectory,
    transferLimits,
  });
  // Not a copy of the platform, because `arrivalFragment` changes.
  const platform = Object.assign(options.platform, { transferLimits, topics: folders.topics });
  const rockpool = startEngine(options);
  const nearby = new OwnReceiver(platform, rockpool, (news) => screen.nearby?.(news));
  try {
    // Before the engine connects to other devices.
    if (hideAddress !== undefined) await saveHideAddress(rockpool, hideAddress);
    const saved = await SavedFiles.load(platform.store);
    const lost = await LostOriginals.load(platform.store);
    const limits = new FileLimits(rockpool);
    const windows = new WindowRequests(rockpool, platform);
    const control = await startControlServer(
      dataDirectory,
      handleRequests({ ...platform, rockpool, saved, limits, folders, nearby, windows }),
    );
    try {
      const sinceMs = await signIn(rockpool, options);
      await Promise.all([limits.load(), nearby.load()]);
      await showNews(rockpool, { sinceMs, limits, lost, folders }, options);
    } finally {
      await control.close();
      await windows.close();
    }
  } catch (error) {
    if (!stop.aborted) throw error;
  } finally {
    transferLimits.stop();
    await folders.close();
    await Promise.all([nearby.stop(), rockpool.stop()]);
  }
}

function startEngine({ platform, dataDirectory, mode, screen }: RunAgentOptions): Rockpool {
  if (mode === undefined || !(mode.isAlwaysOn || Number.isFinite(mode.diskLimitBytes)))
    return createRockpool(platform);
  screen.mode?.(mode);
  return withAlwaysOn(mode.isAlwaysOn ? { ...platform, deviceKind: 'anchor' } : platform, {
    ...mode,
    storeBytes: () => storeBytes(dataDirectory),
    report: (news) => screen.alwaysOn?.(news),
  });
}

async function saveHideAddress(rockpool: Rockpool, hideAddress: boolean): Promise<void> {
  const result = await rockpool.hideAddress(hideAddress);
  if (!result.ok) throw new AgentError('AGENT_FAILED', result.error.message);
}

/** Links this device if it has no account. Resolves to the time from which entries are reported as news. */
async function signIn(
  rockpool: Rockpool,
  { platform, screen, stop }: RunAgentOptions,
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
  const cancel = () => rockpool.cancelLinking();
  stop.addEventListener('abort', cancel);
  try {
    await linkDevice(rockpool, {
      show: (step) => screen.linking(step),
      confirmDigits: (digits, signal) => screen.confirmDigits(digits, signal),
    });
  } finally {
    stop.removeEventListener('abort', cancel);
  }
  const linkedMs = platform.clock.nowMs();
  await waitForOwnName(rockpool, platform.clock, stop);
  screen.linked(rockpool.view());
  return linkedMs;
}

/** Resolves when another device has sent the account's name, or after NAME_WAIT_MS. */
async function waitForOwnName(rockpool: Rockpool, clock: Clock, stop: AbortSignal): Promise<void> {
  const timeout = new AbortController();
  const cancel = clock.after(NAME_WAIT_MS, () => timeout.abort());
  const isKnown = ({ me }: ClientView) => (me?.hasInventedName === true ? undefined : true);
  await waitForView(rockpool, AbortSignal.any([stop, timeout.signal]), isKnown).catch(() => {});
  cancel();
}

/** Linking needs a connection to a server, which creates the code. */
async function waitForServer(
  rockpool: Rockpool,
  screen: AgentScreen,
  stop: AbortSignal,
): Promise<void> {
  await waitForView(rockpool, stop, (view) => {
    screen.status(view);
    return view.server.status === 'online' ? view : undefined;
  });
}

interface NewsSources {
  readonly sinceMs: number;
  readonly limits: FileLimits;
  readonly lost: LostOriginals;
  readonly folders: SharedFolders;
}

/** Resolves when `stop` aborts. Rejects with AGENT_EXPIRED or AGENT_REMOVED if the sign-in ends. */
async function showNews(
  rockpool: Rockpool,
  { sinceMs, limits, lost, folders }: NewsSources,
  { platform, screen, stop }: RunAgentOptions,
): Promise<void> {
  const entries = new EntryReport(sinceMs);
  const troubles = new TroubleReport();
  const reports = new NewReports();
  const missingRoom = new MissingRoomReport();
  const warnings = new WarningReport();
  const warn = () => {
    const current = poolWarnings(rockpool.view(), folders);
    for (const news of warnings.update(current)) screen.warning?.(news);
  };
  const update = () => {
    const view = rockpool.view();
    for (const news of delay.add(view, entries.update(view))) screen.news(limits.mark(news));
    for (const news of lost.update(view)) screen.originalLost?.(news);
    for (const news of missingRoom.update(view)) screen.noRoom?.(news);
    for (const news of troubles.update(view)) screen.trouble(news);
    for (const news of reports.update(view)) screen.report?.(news);
    warn();
    screen.status(view);
  };
  const delay = new NewsDelay(platform.clock, update);
  const unsubscribe = rockpool.subscribe(update);
  folders.onChanged = warn;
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
    folders.onChanged = undefined;
    delay.stop();
  }
}
