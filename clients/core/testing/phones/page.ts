// A phone that stops its page between any two steps. A step is a call of the store, of cryptography or of a server.

import type { Platform } from '../../src/index.ts';
import { wrapPort } from '../ports.ts';
import type { TestClient, TestDevice, TestWorld } from '../test-client.ts';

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
  readonly client: TestClient;
  state: 'running' | Stop = 'running';
  readonly #world: TestWorld;
  /** What has become due while it was stopped. */
  readonly #held: (() => void)[] = [];
  #due: { steps: number; readonly how: Stop } | undefined;
  #cancelTimeout: (() => void) | undefined;
  #isHidden = false;
  #onVisibility = () => {};

  constructor(device: TestDevice, options: PageOptions = {}) {
    this.#world = device.world;
    this.client = device.open(options.fragment, (usual) => this.#ports(usual, options), this);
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
    const { peers, cluster, time } = this.#world;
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
    return wrapPort(port, (call) => this.#step(call));
  }

  #ports(usual: Platform, { oneWayMs = () => 0, onlySends }: PageOptions): Partial<Platform> {
    const { clock, http, sockets, store, blobs, keys, crypto } = usual;
    const { cluster, time } = this.#world;
    const travel = () => new Promise<void>((arrive) => time.after(oneWayMs(), arrive));
    return {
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
          answer: this.#step(() => http?.send(request).answer),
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
          sockets.open(
            path,
            wrapPort(events, (call) => this.#whenRunning(call)),
          ),
      },
    };
  }
}
