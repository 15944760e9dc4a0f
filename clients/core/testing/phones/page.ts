// A phone that stops its page between any two steps. A step is a call of the store, of cryptography or of a server.

import { Engine } from '../../src/engine/engine.ts';
import type { Platform, Rockpool } from '../../src/index.ts';
import { rockpoolOf } from '../../src/rockpool.ts';
import type { TestDevice } from '../test-client.ts';

/** For so long, nodes do not notice that a frozen page has stopped answering. */
const SEEMS_ONLINE_MS = 19_000;

/** A frozen page goes on when its person comes back. A killed one starts anew. */
export type Stop = 'frozen' | 'killed';

interface PageOptions {
  readonly fragment?: string;
  /** How long the next request for pushes takes in each direction. */
  readonly oneWayMs?: () => number;
  /** It is the engine that Background Sync starts. */
  readonly onlySends?: true;
}

export class Page {
  readonly engine: Engine;
  readonly rockpool: Rockpool;
  state: 'running' | Stop = 'running';
  readonly #device: TestDevice;
  /** What has become due while it was stopped. */
  readonly #held: (() => void)[] = [];
  #due: { steps: number; readonly how: Stop } | undefined;
  #cancelTimeout: (() => void) | undefined;
  #isHidden = false;
  #onVisibility = () => {};

  constructor(device: TestDevice, options: PageOptions = {}) {
    this.#device = device;
    this.engine = new Engine(this.#platform(options));
    this.rockpool = rockpoolOf(this.engine);
  }

  setHidden(isHidden: boolean): void {
    this.#isHidden = isHidden;
    this.#whenRunning(() => this.#onVisibility());
  }

  /** Lets it make only so many further steps. */
  stopAfter(steps: number, how: Stop): void {
    this.#due = { steps, how };
  }

  stop(how: Stop): void {
    const { peers, cluster, time } = this.#device.world;
    if (this.state !== 'running') return;
    this.state = how;
    this.#due = undefined;
    peers.losePower(this);
    const afterMs = how === 'frozen' ? SEEMS_ONLINE_MS : 0;
    this.#cancelTimeout = time.after(afterMs, () => cluster.losePower(this));
  }

  thaw(): void {
    this.state = 'running';
    this.#cancelTimeout?.();
    for (const run of this.#held.splice(0)) this.#whenRunning(run);
    this.setHidden(false);
  }

  #whenRunning(run: () => void): void {
    if (this.state === 'running') run();
    else this.#held.push(run);
  }

  /** The page may stop before the call, and before it gets the result. */
  async #step<T>(call: () => T | Promise<T>): Promise<T> {
    const pause = () => {
      if (this.#due !== undefined && this.#due.steps-- === 0) this.stop(this.#due.how);
      return this.state === 'running' || new Promise<void>((goOn) => this.#held.push(goOn));
    };
    const before = pause();
    if (before !== true) await before;
    const result = await call();
    await pause();
    return result;
  }

  /** All methods of the port must return promises. */
  #inSteps<Port extends object>(port: Port): Port {
    return new Proxy(port, {
      get: (target, name) => {
        const value: unknown = Reflect.get(target, name);
        if (typeof value !== 'function') return value;
        return (...args: unknown[]) => this.#step(() => Reflect.apply(value, target, args));
      },
    });
  }

  #platform({ fragment, oneWayMs = () => 0, onlySends }: PageOptions): Platform {
    const platform = this.#device.platform(fragment, this);
    const { clock, sockets, store, blobs, keys, crypto } = platform;
    const { cluster, time } = this.#device.world;
    const travel = () => new Promise<void>((arrive) => time.after(oneWayMs(), arrive));
    return {
      ...platform,
      ...(onlySends && { onlySends }),
      visibility: {
        isHidden: () => this.#isHidden,
        watch: (changed) => {
          this.#onVisibility = changed;
          return () => {};
        },
      },
      store: this.#inSteps(store),
      blobs: this.#inSteps(blobs),
      keys: this.#inSteps(keys),
      crypto: this.#inSteps(crypto),
      clock: {
        nowMs: clock.nowMs,
        after: (delayMs, run) => {
          let isCancelled = false;
          const cancel = clock.after(delayMs, () => this.#whenRunning(() => isCancelled || run()));
          return () => {
            isCancelled = true;
            cancel();
          };
        },
      },
      http: {
        send: (request) => ({
          answer: this.#step(() => platform.http?.send(request).answer),
          cancel: () => {},
        }),
      },
      sockets: {
        origin: sockets.origin,
        request: async (path, body) => {
          // A page that stops takes a request along that has not arrived yet.
          await travel();
          return this.#step(() =>
            cluster.isKeptOut(this) ? undefined : sockets.request?.(path, body).finally(travel),
          );
        },
        open: (path, events) =>
          sockets.open(path, {
            onOpen: () => this.#whenRunning(() => events.onOpen()),
            onFrame: (frame) => this.#whenRunning(() => events.onFrame(frame)),
            onClose: (code) => this.#whenRunning(() => events.onClose(code)),
          }),
      },
    };
  }
}
