// A test user whose device runs in this process, with the desktop's adapters and a fake passkey.

import {
  type ClientView,
  createRockpool,
  type Platform,
  type Rockpool,
} from '@rockpool/client-core';
import { FakeAuthenticator, REAL_CRYPTO } from '@rockpool/client-core/testing';
import { cleanup } from 'node-datachannel';
import { type DesktopPlatform, openDesktopPlatform } from '../../src/index.ts';

const WAIT_MAX_MS = 45_000;

export class TestPerson {
  readonly origin: string;
  readonly rockpool: Rockpool;
  readonly #desktop: DesktopPlatform;

  private constructor(origin: string, rockpool: Rockpool, desktop: DesktopPlatform) {
    this.origin = origin;
    this.rockpool = rockpool;
    this.#desktop = desktop;
  }

  /** Creates an account with the URL fragment of an invite or first-admin link. */
  static async create(
    dir: string,
    origin: string,
    fragment: string,
    watch?: (platform: Platform) => void,
    enter = (rockpool: Rockpool) => rockpool.createAccount(),
  ): Promise<TestPerson> {
    const desktop = await openDesktopPlatform({
      dataDirectory: dir,
      origin,
      keyring: undefined,
      passphrases: { ask: async () => 'a passphrase for tests' },
      scryptCost: { costLog2: 4 },
      onStoreFailed: (error) => {
        throw error;
      },
      arrivalFragment: fragment,
    });
    const passkeys = new FakeAuthenticator(REAL_CRYPTO).port(origin);
    const platform = { ...desktop.platform, arrivalFragment: fragment, passkeys };
    watch?.(platform);
    const rockpool = createRockpool(platform);
    const person = new TestPerson(origin, rockpool, desktop);
    await person.until('a server answers', ({ server }) => server.status === 'online');
    const made = await enter(rockpool);
    if (!made.ok) throw new Error(made.error.code);
    return person;
  }

  get poolId(): string {
    return this.rockpool.view().pools[0]?.id ?? '';
  }

  /** The URL fragment of an invite to this person's pool. */
  async invite(): Promise<string> {
    const made = await this.rockpool.invite(this.poolId);
    if (!made.ok) throw new Error(made.error.code);
    return made.value.link.slice(made.value.link.indexOf('#') + 1);
  }

  /** Waits for the six digits of a new device. */
  async digits(): Promise<string> {
    const view = await this.until('digits', ({ linking }) => linking?.step === 'comparing');
    return view.linking?.step === 'comparing' ? view.linking.digits : '';
  }

  until(condition: string, holds: (view: ClientView) => boolean): Promise<ClientView> {
    return new Promise((resolve, reject) => {
      const onView = () => {
        const view = this.rockpool.view();
        if (!holds(view)) return;
        clearTimeout(timer);
        unsubscribe();
        resolve(view);
      };
      const timer = setTimeout(() => reject(new Error(`timeout: ${condition}`)), WAIT_MAX_MS);
      const unsubscribe = this.rockpool.subscribe(onView);
      onView();
    });
  }

  async stop(): Promise<void> {
    await this.rockpool.stop();
    await this.#desktop.close();
  }
}

/**
 * Stops these people and the native library, at the end of a test file. Otherwise the library's threads would keep the process
 * running while unfinished connections still search for a path.
 */
export async function stopForGood(people: readonly TestPerson[]): Promise<void> {
  await Promise.all(people.map((person) => person.stop()));
  cleanup();
}
