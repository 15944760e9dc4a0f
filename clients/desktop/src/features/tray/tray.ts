// Connects the tray's icon to the agent. Decides what the icon shows, and handles clicks on the menu and on
// notifications.

import { Log, type Rockpool } from '@rockpool/client-core';
import { NOTIFICATION_CHOICES, notifiesWithoutWindow } from '@rockpool/client-core/updates';
import { askSelfToStop } from '@rockpool/system/stopping';
import type { PoolWarning } from '../../agent/pool-warnings.ts';
import type { Services } from '../../agent/request.ts';
import type { RunningDeps } from '../../agent/running-features.ts';
import { notify } from '../window/desktop-entries.ts';
import { showWindow } from '../window/show-window.ts';
import { ErrorNotifier } from './error-notifier.ts';
import type { Action, Icon, Menu } from './icon-messages.ts';
import { menuOf } from './menu.ts';
import { type NotificationSettings, Notifier } from './notifier.ts';
import { iconOpener, type OpenIcon } from './open-icon.ts';
import { type Sync, syncOf } from './sync-state.ts';
import { textsIn } from './texts.ts';
import { earlyCrashes, startWatchdog } from './watchdog.ts';

/** A page stores its language under this key: see clients/web/src/platform/language/choice.ts. */
const LANGUAGE_CHOICE = 'rockpool-language';
const CRASHES_BEFORE_NOTICE = 3;
/** The folders' state is polled, because folders do not report when they begin or end their work, and polling is cheap. */
const SYNC_POLL_MS = 2_000;
const QUIT_ASKED_MS = 60_000;

export class Tray {
  readonly #deps: RunningDeps;
  readonly #services: Services;
  readonly #rockpool: Rockpool;
  readonly #log: Log;
  readonly #icon: Icon;
  readonly #notifier: Notifier;
  readonly #errors: ErrorNotifier;
  readonly #stopWatchdog: () => void;
  #wishes: NotificationSettings;
  #warning: PoolWarning | undefined;
  #sync: Sync | undefined;
  #menu: Menu;
  #quitAskedMs = -Infinity;
  #cancelPoll: (() => void) | undefined;

  private constructor(
    deps: RunningDeps,
    rockpool: Rockpool,
    wishes: NotificationSettings,
    openIcon: OpenIcon,
  ) {
    const { log, clock, sockets } = deps.platform;
    this.#deps = deps;
    this.#services = deps.provided();
    this.#rockpool = rockpool;
    this.#wishes = wishes;
    this.#log = new Log(log, 'tray');
    this.#menu = this.#menuNow();
    this.#icon = openIcon(this.#menu, {
      log: this.#log,
      origin: sockets.origin,
      onChosen: (action) => this.#do(action),
      onClicked: (place) => this.#open(place),
    });
    this.#notifier = new Notifier(clock, this.#icon);
    this.#errors = new ErrorNotifier(clock, this.#icon, () => this.#wishes);
    this.#stopWatchdog = startWatchdog(deps.dataDirectory, this.#log);
    if (earlyCrashes() >= CRASHES_BEFORE_NOTICE) this.#tell(wishes.texts.keepsCrashing);
    this.#poll();
  }

  static async start(deps: RunningDeps, rockpool: Rockpool): Promise<Tray> {
    const { windows } = deps.provided();
    const tray = new Tray(
      deps,
      rockpool,
      await notificationSettingsOf(windows),
      await iconOpener(),
    );
    const refresh = async () => {
      tray.#wishes = await notificationSettingsOf(windows);
      tray.update();
    };
    windows.watch(() => tray.#log.spawn(refresh(), 'The settings of windows were not read.'));
    return tray;
  }

  update(): void {
    this.#showMenu();
    this.#notifier.update(this.#rockpool.view(), this.#wishes);
  }

  /** A warning names commands and is in English, so the tray only says that a warning exists, and links to the warning's pool. */
  warn([warning]: readonly PoolWarning[]): void {
    const hasChanged = (warning === undefined) !== (this.#warning === undefined);
    this.#warning = warning;
    if (hasChanged) this.update();
    this.#errors.update(this.#services.folderErrors());
  }

  stop(): void {
    this.#stopWatchdog();
    this.#cancelPoll?.();
    this.#notifier.stop();
    this.#errors.stop();
    this.#icon.stop();
    // The person is notified instead of restarting the agent, because a restart would not fix the cause of an orderly
    // exit with an error, such as a full disk or the device's removal.
    process.once(
      'exit',
      (code) => code !== 0 && notify(process.env, this.#wishes.texts.hasStopped),
    );
  }

  #poll(): void {
    const { folderStates, folderErrors, transferLimits } = this.#services;
    const before = this.#sync?.state;
    this.#sync = syncOf(folderStates(), folderErrors(), transferLimits.isPaused);
    if (this.#sync?.state !== before) this.#showMenu();
    this.#cancelPoll = this.#deps.platform.clock.after(SYNC_POLL_MS, () => this.#poll());
  }

  #menuNow(): Menu {
    const view = this.#rockpool.view();
    const isPaused = this.#services.transferLimits.isPausedInTray;
    const needsAttention = this.#placeOfAttention() !== undefined;
    return menuOf({ view, isPaused, needsAttention, sync: this.#sync?.state }, this.#wishes.texts);
  }

  #showMenu(): void {
    const menu = this.#menuNow();
    if (JSON.stringify(menu) === JSON.stringify(this.#menu)) return;
    this.#menu = menu;
    this.#icon.showMenu(menu);
  }

  #placeOfAttention(): string | undefined {
    const { versionError } = this.#rockpool.view().server;
    if (versionError?.code === 'CLIENT_OUTDATED') return '/?dialog=get-app';
    if (this.#sync?.state === 'needsYou') return `/?dialog=shared-folders/${this.#sync.id}`;
    return this.#warning && `/pools/${this.#warning.pool.id}`;
  }

  #tell(body: string): void {
    this.#icon.show({ tag: 'failure', title: 'Rockpool', body, publicBody: body, place: '/' });
  }

  #do(action: Action): void {
    if (action === 'quit') this.#log.spawn(this.#quit(), 'The last changes were not sent.');
    else if (action === 'open') this.#open(undefined);
    else if (action === 'attention') this.#open(this.#placeOfAttention());
    else if (action === 'call' || action === 'decline') this.#answer(action);
    else {
      this.#services.transferLimits.pauseInTray(action === 'pause');
      this.update();
    }
  }

  /**
   * If changes would remain unsent, a window asks the person first. A second Quit soon afterwards quits without asking,
   * because the window may not have opened.
   */
  async #quit(): Promise<void> {
    const { clock } = this.#deps.platform;
    let asks = false;
    try {
      if (clock.nowMs() < this.#quitAskedMs + QUIT_ASKED_MS) return;
      asks = (await this.#services.sendLastChanges(this.#rockpool)).length > 0;
    } finally {
      if (!asks) askSelfToStop();
    }
    if (!asks) return;
    this.#quitAskedMs = clock.nowMs();
    this.#open('/?dialog=quit');
  }

  /** Sound and microphone need a window, so a call is accepted in a window. */
  #answer(action: 'call' | 'decline'): void {
    const pool = this.#rockpool.view().pools.find((it) => it.incomingCall);
    if (pool?.incomingCall === undefined) return;
    if (action === 'call') this.#open(`/pools/${pool.id}`);
    else void this.#rockpool.declineCall(pool.id, pool.incomingCall.entryId);
  }

  #open(place: string | undefined): void {
    const { windows } = this.#services;
    const { signal } = new AbortController();
    const { env } = process;
    const open = async () => {
      const address = await windows.invite(place, signal);
      const { dataDirectory } = this.#deps;
      const opened = () => windows.wasOpened(signal);
      await showWindow({ address, dataDirectory, browser: env['ROCKPOOL_BROWSER'], env, opened });
    };
    open().catch((cause) => {
      this.#log.warn('The window did not open.', cause);
      this.#tell(this.#wishes.texts.noBrowser);
    });
  }
}

async function notificationSettingsOf(windows: Services['windows']): Promise<NotificationSettings> {
  const { areOpen, values } = await windows.now();
  const { choice, closed, text } = NOTIFICATION_CHOICES;
  const language = values[LANGUAGE_CHOICE] || new Intl.DateTimeFormat().resolvedOptions().locale;
  return {
    notifies: !areOpen && notifiesWithoutWindow(values[closed], values[choice]),
    showsText: values[text] !== 'hidden',
    texts: textsIn(language),
  };
}
