// Decides whether this tab runs the engine or uses another tab's engine. Only one tab may run it, because two engines
// would write to the same device log. The engine's tab holds a Web Lock, which another tab can steal at any time, even
// while the engine is starting.

import type { ActionResult, Id, Rockpool } from '@rockpool/client-core';
import { TAB_PROTOCOL } from '@rockpool/client-core/remote';
import { logged } from '../log.ts';
import { type Announcement, ENGINE_LOCK, TAB_CHANNEL, type TabMessage } from './messages.ts';
import { ClientTab, EngineTab, type SharedEngine } from './tab-links.ts';
import { TabRockpool } from './tab-rockpool.ts';

/** A visible client tab checks at this interval whether the engine's tab still answers. */
const PING_MS = 250;
/**
 * A client tab takes over the engine after this many unanswered pings. Pings are counted instead of time, so that a
 * client whose own thread was blocked does not mistake that for a frozen engine.
 */
const MISSED_PINGS_INITIAL_LIMIT = 4;
/**
 * Each time a tab loses the engine, it doubles the number of unanswered pings that it tolerates, up to this maximum.
 * Otherwise two busy tabs would keep taking the engine from each other.
 */
const MISSED_PINGS_HIGHEST_LIMIT = 64;
/**
 * With the passkey lock on, only one tab can be used. The others wait for this many unanswered pings, which is longer
 * than a reload takes, so that a reloading tab gets the engine back.
 */
const MISSED_PINGS_DURING_RELOAD = 12;

export interface TabEngine extends SharedEngine {
  stop(): Promise<void>;
}

export type TabState<Engine> =
  | { readonly kind: 'opening' }
  /** `engine` is undefined in a client tab. */
  | { readonly kind: 'ready'; readonly engine: Engine | undefined }
  /** Another tab runs the engine and accepts no clients. */
  | { readonly kind: 'elsewhere' }
  /** The engine's tab has a newer build, whose view or data this page may not understand. */
  | { readonly kind: 'outdated' }
  | { readonly kind: 'failed'; readonly cause: unknown };

export interface TabOptions<Engine> {
  readonly locks: Pick<LockManager, 'request'>;
  readonly build: string;
  readonly loadedMs: number;
  /** If true, this tab takes over the engine even if another tab is running it. */
  readonly takesOver: boolean;
  isVisible(): boolean;
  /** Starts the engine, and calls `stayAlone` if no other tab may use that engine. */
  start(stayAlone: () => void): Promise<Engine>;
  failure(): ActionResult<never>;
  onState(state: TabState<Engine>): void;
}

/** One period during which this tab holds the engine's Web Lock. */
interface Term<Engine> {
  readonly id: string;
  state: Announcement['state'];
  readonly started: PromiseWithResolvers<Engine>;
  readonly ended: PromiseWithResolvers<void>;
  engine?: Engine;
}

export class Tab<Engine extends TabEngine> {
  readonly #options: TabOptions<Engine>;
  readonly #channel = new BroadcastChannel(TAB_CHANNEL);
  readonly #api: TabRockpool<EngineTab | ClientTab>;
  /** This timer polls the engine's tab, and is stopped while this tab runs the engine. */
  #timer: ReturnType<typeof setInterval> | undefined;
  #state: TabState<Engine> = { kind: 'opening' };
  #backend: EngineTab | ClientTab | undefined;
  #term: Term<Engine> | undefined;
  /** This controller is set while this tab is queued for the lock, and cancels the request. */
  #waiting: AbortController | undefined;
  #missedPings = 0;
  #missedPingsLimit = MISSED_PINGS_INITIAL_LIMIT;
  #hasMetNewerBuild = false;
  #isClosed = false;

  constructor(options: TabOptions<Engine>) {
    this.#options = options;
    this.#api = new TabRockpool({
      takeOver: () => this.takeOver(),
      stop: async () => (await this.takeAlone()).rockpool.stop(),
      failure: options.failure,
    });
    this.#channel.onmessage = ({ data }) => this.#receive(data);
    this.#startWatching();
    if (options.takesOver) this.takeOver().catch(logged('This tab did not take the engine over.'));
    this.#queueForLock();
    this.#post({ type: 'ask' });
  }

  /** The engine's API. Its view exists only after this tab has reached the state `ready`. */
  get rockpool(): Rockpool {
    return this.#api.rockpool;
  }

  async asFile(name: string): Promise<File | undefined> {
    return (await this.#api.ready()).asFile(name);
  }

  /** Returns the pools that visible tabs show. Only the engine's tab knows these pools, so a client tab returns none. */
  seenPools(): readonly Id[] {
    return this.#backend instanceof EngineTab ? this.#backend.seenPools() : [];
  }

  /** Resolves when this tab runs the engine. */
  takeOver(): Promise<Engine> {
    if (this.#term !== undefined) return this.#term.started.promise;
    const term = this.#newTerm();
    this.#leaveLockQueue();
    this.#request({ steal: true }, () => term);
    return term.started.promise;
  }

  /** Takes over the engine and disconnects the client tabs, so that the engine can be stopped and its data changed. */
  async takeAlone(): Promise<Engine> {
    const engine = await this.takeOver();
    this.#announce('alone');
    return engine;
  }

  /** Releases the lock, the channel and the engine, as the browser does by itself when the page is closed. */
  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.#leaveLockQueue();
    this.#channel.close();
    this.#endTerm();
  }

  #queueForLock(): void {
    if (this.#waiting !== undefined || this.#term !== undefined) return;
    const waiting = new AbortController();
    this.#waiting = waiting;
    this.#request({ signal: waiting.signal }, () => {
      if (waiting.signal.aborted) return undefined;
      this.#waiting = undefined;
      return this.#newTerm();
    });
  }

  #leaveLockQueue(): void {
    this.#waiting?.abort();
    this.#waiting = undefined;
  }

  #newTerm(): Term<Engine> {
    const [started, ended] = [Promise.withResolvers<Engine>(), Promise.withResolvers<void>()];
    // Avoid an unhandled rejection if the term ends early while nobody waits for it. Callers that wait still get the failure.
    started.promise.catch(() => {});
    clearInterval(this.#timer);
    this.#term = { id: crypto.randomUUID(), state: 'starting', started, ended };
    this.#use(undefined);
    if (this.#state.kind === 'elsewhere') this.#setState({ kind: 'opening' });
    return this.#term;
  }

  #request(how: LockOptions, onGranted: () => Term<Engine> | undefined): void {
    let term: Term<Engine> | undefined;
    const hold = async () => {
      term = onGranted();
      if (term === undefined) return;
      void this.#run(term);
      await term.ended.promise;
    };
    // The request rejects when this tab stops waiting for the lock, and when another tab steals the lock.
    this.#options.locks.request(ENGINE_LOCK, how, hold).catch(() => {
      if (term === undefined || term !== this.#term) return;
      this.#missedPingsLimit = Math.min(2 * this.#missedPingsLimit, MISSED_PINGS_HIGHEST_LIMIT);
      this.#endTerm();
      this.#startWatching();
      this.#queueForLock();
      this.#post({ type: 'ask' });
    });
  }

  async #run(term: Term<Engine>): Promise<void> {
    if (this.#hasMetNewerBuild) return this.#end({ kind: 'outdated' });
    this.#announce('starting');
    try {
      const engine = await this.#options.start(() => this.#announce('alone'));
      if (term !== this.#term) return await engine.stop();
      term.engine = engine;
      this.#use(new EngineTab(engine, () => this.#update()));
      if (term.state === 'starting') this.#announce('open');
      term.started.resolve(engine);
    } catch (cause) {
      if (term === this.#term) this.#end({ kind: 'failed', cause });
    }
  }

  #endTerm(): void {
    const term = this.#term;
    this.#term = undefined;
    this.#missedPings = 0;
    this.#use(undefined);
    term?.started.reject(new Error('this tab does not run the engine any more'));
    term?.ended.resolve();
    // A failure to stop is ignored, because another tab may already own the store, which then refuses further writes.
    term?.engine?.stop().catch(() => {});
  }

  /** Enters a final state, which only a reload ends. */
  #end(state: TabState<Engine>): void {
    this.close();
    this.#setState(state);
  }

  #receive(message: TabMessage): void {
    const term = this.#term;
    if (term === undefined) {
      if (message.type === 'host') this.#follow(message);
    } else if (message.type === 'ask') this.#announce(term.state);
    else if (message.type === 'join' && message.term === term.id && term.state === 'open') {
      if (this.#backend instanceof EngineTab)
        this.#backend.admitTab(message.link, this.#options.locks);
    }
  }

  #follow(engineTab: Announcement): void {
    const { build, loadedMs, locks } = this.#options;
    this.#missedPings = 0;
    if (engineTab.state === 'alone') {
      this.#leaveLockQueue();
      this.#use(undefined);
      this.#setState({ kind: 'elsewhere' });
      return;
    }
    this.#queueForLock();
    if (engineTab.build !== build && engineTab.loadedMs < loadedMs) {
      this.takeOver().catch(logged('This tab did not take the engine over.'));
      return;
    }
    this.#hasMetNewerBuild ||= engineTab.build !== build;
    // An outdated tab delays taking over as long as possible. The newer build may only be slow to start, and a takeover
    // would put this page into the state `outdated`, which loses its attached files.
    if (this.#hasMetNewerBuild) this.#missedPingsLimit = MISSED_PINGS_HIGHEST_LIMIT;
    if (engineTab.protocol !== TAB_PROTOCOL) return void this.#end({ kind: 'outdated' });
    const client = this.#backend;
    if (client instanceof ClientTab && client.term === engineTab.term && client.check()) return;
    const join = (link: string) => this.#post({ type: 'join', term: engineTab.term, link });
    const onChange = () => this.#update();
    const isOpen = engineTab.state === 'open';
    this.#use(isOpen ? new ClientTab({ term: engineTab.term, locks, join, onChange }) : undefined);
  }

  #startWatching(): void {
    this.#timer = setInterval(() => this.#watchEngineTab(), PING_MS);
  }

  /** Checks that the engine's tab still answers, because phones suspend hidden tabs, which then keep the lock. */
  #watchEngineTab(): void {
    if (!this.#options.isVisible()) {
      this.#missedPings = 0;
      return;
    }
    const isElsewhere = this.#state.kind === 'elsewhere';
    const unanswered = this.#missedPings++;
    if (isElsewhere && unanswered >= MISSED_PINGS_DURING_RELOAD) this.#queueForLock();
    if (!isElsewhere && unanswered >= this.#missedPingsLimit)
      this.takeOver().catch(logged('This tab did not take the engine over.'));
    else this.#post({ type: 'ask' });
  }

  #announce(state: Announcement['state']): void {
    if (this.#term === undefined) return;
    this.#term.state = state;
    const { build, loadedMs } = this.#options;
    const term = this.#term.id;
    this.#post({ type: 'host', protocol: TAB_PROTOCOL, term, build, loadedMs, state });
  }

  #use(backend: EngineTab | ClientTab | undefined): void {
    this.#backend?.close();
    this.#backend = backend;
    this.#update();
  }

  #update(): void {
    this.#api.update(this.#backend);
    if (this.#backend?.view() === undefined) return;
    const engine = this.#term?.engine;
    const isSame = this.#state.kind === 'ready' && this.#state.engine === engine;
    if (!isSame) this.#setState({ kind: 'ready', engine });
  }

  #setState(state: TabState<Engine>): void {
    if (state.kind === 'elsewhere' && this.#state.kind === 'elsewhere') return;
    this.#state = state;
    this.#options.onState(state);
  }

  #post(message: TabMessage): void {
    if (!this.#isClosed) this.#channel.postMessage(message);
  }
}
