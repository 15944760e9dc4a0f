// A device in the bench's own process: the real engine with the desktop's adapters.
import {
  type ActionResult,
  type ClientView,
  createRockpool,
  deliveryStatus,
  type Platform,
  type PoolView,
  type Rockpool,
} from '@rockpool/client-core';
import { FakeAuthenticator } from '@rockpool/client-core/testing';
import { openDesktopPlatform } from '@rockpool/desktop';

const WAIT_MAX_MS = 180_000;

export class EngineDevice {
  readonly platform: Platform;
  readonly #close: () => Promise<void>;
  #rockpool: Rockpool | undefined;

  constructor(platform: Platform, close = async () => {}) {
    this.platform = platform;
    this.#close = close;
  }

  static async open(dataDirectory: string, origin: string): Promise<EngineDevice> {
    const { platform, close } = await openDesktopPlatform({
      dataDirectory,
      origin,
      keyring: undefined,
      passphrases: { ask: async () => 'a passphrase for the bench' },
      scryptCost: { costLog2: 4 },
      onStoreFailed: (error) => {
        throw error;
      },
    });
    return new EngineDevice({ ...platform, passkeys: new FakeAuthenticator().port(origin) }, close);
  }

  get rockpool(): Rockpool {
    if (this.#rockpool === undefined) throw new Error('the device is stopped');
    return this.#rockpool;
  }

  get poolId(): string {
    return this.rockpool.view().pools[0]?.id ?? '';
  }

  start(changes: Partial<Platform> = {}): void {
    this.#rockpool = createRockpool({ ...this.platform, ...changes });
  }

  /** With a first-admin link or an invite. */
  async createAccount(link: string): Promise<void> {
    this.start({ arrivalFragment: new URL(link).hash.slice(1) });
    await this.until('a server answers', ({ server }) => server.status === 'online');
    succeed(await this.rockpool.createAccount());
  }

  async say(text: string): Promise<void> {
    succeed(await this.rockpool.sendText(this.poolId, text));
  }

  untilPool(what: string, holds: (pool: PoolView) => boolean): Promise<void> {
    return this.until(what, ({ pools: [pool] }) => pool !== undefined && holds(pool));
  }

  /** Waits until the mailbox has the newest message, and no other is only here. */
  untilUploaded(): Promise<void> {
    return this.untilPool('all is in the mailbox', (pool) => {
      const messages = pool.entries.filter((it) => it.kind === 'text' || it.kind === 'file');
      const statuses = messages.map((it) => deliveryStatus(it, pool));
      return statuses.at(-1)?.isUploaded === true && statuses.every((it) => it?.state !== 'here');
    });
  }

  until(what: string, holds: (view: ClientView) => boolean): Promise<void> {
    const { rockpool } = this;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const check = () => holds(rockpool.view()) && resolve();
    const timer = setTimeout(() => reject(new Error(`not in time: ${what}`)), WAIT_MAX_MS);
    const unsubscribe = rockpool.subscribe(check);
    check();
    return promise.finally(() => {
      clearTimeout(timer);
      unsubscribe();
    });
  }

  async stop(): Promise<void> {
    await this.#rockpool?.stop();
    this.#rockpool = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await this.#close();
  }
}

export function succeed<T>(result: ActionResult<T>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}
