// The call in which this page takes part. The call has a connection to each other device, kept in sync with the callers
// that the engine reports.

import type {
  ActionError,
  Call,
  CallEvents,
  CallMedia,
  Id,
  OtherCaller,
  Rockpool,
} from '@rockpool/client-core';
import { browserNetwork } from '../../platform/adapters/network.ts';
import { logged } from '../../platform/log.ts';
import { Observable } from '../../ui/observable.ts';
import { pageError } from '../../ui/own-error.ts';
import { CallConnection, CHECK_MS } from './call-connection.ts';
import { OwnMedia } from './own-media.ts';
import { nextSpeaker, type Partner, type Speaker } from './partners.ts';
import { t } from './texts.ts';

export interface CallingState {
  readonly partners: readonly Partner[];
  /** The person sees their own picture, and has not joined yet. */
  readonly isPreview: boolean;
  /** When the call began. The time is set once another device is connected. */
  readonly connectedMs?: number;
  /** The call fills the window. */
  readonly isLarge: boolean;
  /** `pinned` is the key of the tile that the person chose to show large, and `speaker` that of the current speaker. */
  readonly pinned?: string | undefined;
  readonly speaker?: string | undefined;
  /** The `link` ids of the connections whose audio the browser refuses to play. */
  readonly unplayed: readonly string[];
  readonly isSpeakerRefused?: boolean;
  /** A counter that increases whenever another device joins and so begins to hear this page. */
  readonly arrivals: number;
  /** The reason why the call has ended, unless the person left it. */
  readonly error?: ActionError;
}

export interface CallStart {
  readonly hasCamera?: boolean;
  readonly isMuted?: boolean;
  /** If true, nobody is called and nothing is sent until the person has seen their own picture. */
  readonly hasPreview?: boolean;
  /** True if the person is accepting a call. If the caller has hung up meanwhile, nobody is called back. */
  readonly isAnswer?: boolean;
}

const END_ERRORS = {
  full: pageError(t, 'full'),
  left: pageError(t, 'ended'),
  alone: pageError(t, 'alone'),
  unconnected: pageError(t, 'unconnected'),
};
/**
 * The engine reports every second. If no report comes for this long, the engine has moved to another tab, so the call
 * is joined again.
 */
const ENGINE_SILENCE_MS = 4_000;

const CALL_LOCK = 'rockpool-call';

/** A browser is in one call at a time. */
export const calling = new Observable<Calling | undefined>(undefined);

/** Starts or joins a pool's call, and leaves any other call. */
export function joinCall(rockpool: Rockpool, poolId: Id, start: CallStart = {}): void {
  calling.get()?.leave();
  calling.set(new Calling(rockpool, poolId, start));
}

export class Calling {
  readonly state = new Observable<CallingState>({
    partners: [],
    isPreview: true,
    isLarge: true,
    unplayed: [],
    arrivals: 0,
  });
  readonly media = new OwnMedia();
  readonly poolId: Id;
  readonly #rockpool: Rockpool;
  readonly #isAnswer: boolean;
  readonly #ended = new AbortController();
  #others: readonly { readonly caller: OtherCaller; readonly connection: CallConnection }[] = [];
  #speaker: Speaker | undefined;
  #call: Call | undefined;
  #attempt = 0;
  #beganMs = 0;
  #wasRefused = false;
  #engineTimeout: ReturnType<typeof setTimeout> | undefined;

  constructor(rockpool: Rockpool, poolId: Id, start: CallStart) {
    this.#rockpool = rockpool;
    this.poolId = poolId;
    this.#isAnswer = start.isAnswer === true;
    const { signal } = this.#ended;
    const timer = setInterval(() => this.#check(), CHECK_MS);
    const unwatch = browserNetwork.watch(() =>
      this.#eachConnection((connection) => connection.restart()),
    );
    signal.onabort = () => {
      clearInterval(timer);
      unwatch();
    };
    addEventListener('pagehide', () => this.leave({ isAway: true }), { signal });
    this.media.state.subscribe(() => {
      this.#tellEngine((call) => call.setMedia(this.#sentMedia()));
      this.#eachConnection((connection) => connection.onSentChanged());
    });
    if (start.isMuted) this.media.setMuted(true);
    if (start.hasCamera) void this.media.capture.turnOn('camera');
    // Joining does not wait for the microphone, because somebody without one can still listen.
    void this.media.capture.turnOn('microphone');
    if (!start.hasPreview) this.begin();
  }

  /** Ends the preview and joins the call. */
  begin(): void {
    this.state.change({ isPreview: false });
    this.#endOtherTabsCall();
    void this.#join();
  }

  /**
   * Ends any call in another tab, so that its microphone does not stay on. The tab that is in a call holds a Web Lock,
   * which the next tab steals. The lock request of the first tab then rejects, and that ends its call.
   */
  #endOtherTabsCall(): void {
    const { signal } = this.#ended;
    const ended = new Promise((resolve) => signal.addEventListener('abort', resolve));
    navigator.locks
      ?.request(CALL_LOCK, { steal: true }, () => ended)
      .catch((cause) => cause?.name === 'AbortError' && this.#end(END_ERRORS.left));
  }

  leave({ isAway = false } = {}): void {
    this.#end(undefined, isAway);
    if (calling.get() === this) calling.set(undefined);
  }

  async #join(): Promise<void> {
    const attempt = ++this.#attempt;
    const isCurrent = () => attempt === this.#attempt && !this.#ended.signal.aborted;
    const events: CallEvents = {
      onState: ({ others, lastedMs = 0, end, reason }) => {
        if (!isCurrent()) return;
        this.#beganMs = Date.now() - lastedMs;
        // A call that is over needs no error, because its entry in the conversation shows the outcome.
        if (reason === 'over') this.leave();
        else if (end) this.#end(END_ERRORS[reason ?? end]);
        else this.#onOthers(others);
      },
      onSignal: (id, signal) => this.#connectionOf(id)?.onSignal(signal),
    };
    this.#resetEngineTimeout();
    const joined = await this.#rockpool.joinCall(this.poolId, this.#sentMedia(), events);
    // A failed first attempt is final. A later attempt may reach an engine that has just moved to another tab and does
    // not know the call yet, so it must fail twice in a row.
    const isFinal = attempt === 1 || this.#wasRefused;
    this.#wasRefused = !joined.ok;
    if (!joined.ok) return isCurrent() && isFinal ? this.#end(joined.error) : undefined;
    if (attempt === this.#attempt) this.#call = joined.value;
    // A failure to ring is ignored: the caller then sees no ringing status, and can still invite the others with a
    // message.
    if (attempt === 1 && isCurrent() && !this.#isAnswer) void this.#rockpool.ring(this.poolId);
    this.#tellEngine((call) =>
      this.#ended.signal.aborted ? call.leave() : call.setMedia(this.#sentMedia()),
    );
  }

  #resetEngineTimeout(): void {
    clearTimeout(this.#engineTimeout);
    this.#engineTimeout = setTimeout(() => void this.#join(), ENGINE_SILENCE_MS);
  }

  #onOthers(callers: readonly OtherCaller[]): void {
    const before = this.#others;
    this.#resetEngineTimeout();
    if (JSON.stringify(callers) === JSON.stringify(before.map(({ caller }) => caller))) return;
    const others = callers.map((caller) => {
      return {
        caller,
        connection: this.#connectionOf(caller.link) ?? this.#createConnection(caller),
      };
    });
    for (const { connection } of before)
      if (!others.some((it) => it.connection === connection)) connection.close();
    this.#others = others;
    this.#showPartners();
    if (callers.some(({ deviceId }) => !before.some(({ caller }) => caller.deviceId === deviceId)))
      this.state.change({ arrivals: this.state.get().arrivals + 1 });
    if (others.length !== before.length)
      this.#eachConnection((connection) => connection.onSentChanged());
  }

  #check(): void {
    this.#eachConnection((connection) => connection.check());
    const { partners, speaker } = this.state.get();
    this.#speaker = nextSpeaker(this.#speaker, partners, performance.now());
    if (this.#speaker?.link !== speaker) this.state.change({ speaker: this.#speaker?.link });
  }

  #showPartners(): void {
    const partners = this.#others.map(({ caller, connection }) => ({
      ...caller,
      ...connection.state.get(),
    }));
    const isFirst =
      this.state.get().connectedMs === undefined &&
      partners.some(({ phase }) => phase === 'connected');
    this.state.change({ partners, ...(isFirst && { connectedMs: this.#beganMs }) });
  }

  #createConnection({ link, isOffering }: OtherCaller): CallConnection {
    const created = new CallConnection({
      isOffering,
      signal: (signal) => this.#tellEngine((call) => call.signal(link, signal)),
      paths: async () => this.#call?.paths(),
      sent: () => ({ ...this.media.state.get(), others: this.#others.length }),
    });
    created.state.subscribe(() => this.#showPartners());
    return created;
  }

  #connectionOf(id: string): CallConnection | undefined {
    return this.#others.find(({ caller }) => caller.link === id)?.connection;
  }

  #eachConnection(run: (connection: CallConnection) => void): void {
    for (const { connection } of this.#others) run(connection);
  }

  #sentMedia(): CallMedia {
    return this.media.state.get().sent;
  }

  /** Passes a change to the engine. That fails if the engine's tab has been closed, which is only logged. */
  #tellEngine(run: (call: Call) => unknown): void {
    if (this.#call !== undefined)
      Promise.resolve(run(this.#call)).catch(
        logged('The engine did not hear of a change in the call.'),
      );
  }

  #end(error: ActionError | undefined, isAway = true): void {
    if (this.#ended.signal.aborted) return;
    this.#ended.abort();
    clearTimeout(this.#engineTimeout);
    this.#tellEngine((call) => call.leave({ isAway }));
    this.#eachConnection((connection) => connection.close());
    this.#others = [];
    this.media.capture.close();
    this.state.change({ partners: [], ...(error && { error }) });
  }
}
