// Manages this device's account: loads it, signs in, replaces the device's keys, and signs out when they have expired.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { loadOnce } from '../base/load-once.ts';
import type { Scope } from '../base/scope.ts';
import { loadHpke } from '../base/webcrypto/load-hpke.ts';
import type { Swarm } from '../blocks/files/swarm.ts';
import { type Account, saveAccount } from '../identity/account.ts';
import type { SignInSecrets } from '../identity/person/opener.ts';
import { retireExpiredKeys } from '../identity/retired-keys.ts';
import { expiryOf, hasExpired } from '../identity/stored-account.ts';
import { isTemporaryDevice } from '../identity/temporary-device.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import type { Stage } from '../view/client.ts';
import type { Id } from '../view/entries.ts';
import type { AccountSetup } from './context.ts';
import type { Retries } from './retries.ts';
import type { SignedIn, SignedInDeps } from './signed-in.ts';
import { say } from './texts.ts';

const loadSignedIn = loadOnce(() => import('./signed-in.ts'));

interface AuthDeps {
  readonly engine: SignedInDeps;
  readonly scope: Scope;
  readonly retries: Retries;
  setStage(stage: Stage): void;
  background(work: Promise<unknown>): void;
}

export class Auth implements AccountSetup {
  account: Account | undefined;
  signedIn: SignedIn | undefined;
  swarm: Swarm | undefined;
  signInEndedMs: number | undefined;
  isSigningIn = false;
  replacing: Promise<unknown> = Promise.resolve();
  /** Signing in, signing out and stopping never overlap, because each starts or stops the same plugins. */
  readonly #lifecycle = new SerialQueue();
  readonly #deps: AuthDeps;

  constructor(deps: AuthDeps) {
    this.#deps = deps;
  }

  /** Takes over the stored account, unless its keys have expired. The chains must be loaded. */
  async restore(account: Account): Promise<void> {
    const { platform, chains } = this.#deps.engine;
    if (await hasExpired(platform, this.#deviceOf(account), expiryOf(chains, account)))
      this.#showSignInEnded(account);
    else this.account = account;
  }

  stop(): Promise<void> {
    return this.#lifecycle.run(async () => {
      await this.swarm?.stop();
      await Promise.all([this.#deps.engine.features.stop(), this.signedIn?.close()]);
    });
  }

  prepareSignIn() {
    // The HPKE code is loaded before any pool opens. If it failed to load later, a whisper to this person could not be
    // decrypted, and would be mistaken for a whisper to somebody else.
    return Promise.all([
      loadSignedIn(),
      loadHpke(),
      this.#deps.engine.features.loadCode('withAccount'),
    ]);
  }

  /**
   * Starts everything that needs an account, and opens the pool `first` and the person's own pool. A borrowed computer
   * has no own pool.
   */
  async signIn(account: Account, first?: Id): Promise<PoolInstance | undefined> {
    const { engine } = this.#deps;
    const [{ SignedIn, createSwarm }] = await this.prepareSignIn();
    await this.#lifecycle.run(async () => {
      if (this.#deps.scope.isClosed) throw new Error('the engine was stopped');
      if (this.signedIn !== undefined) return;
      this.swarm ??= createSwarm(engine);
      const signedIn = new SignedIn(engine, account);
      await signedIn.load().catch(async (cause) => {
        await signedIn.scope.close();
        throw cause;
      });
      this.signedIn = signedIn;
    });
    const hasOwn = engine.chains.user(account.user) !== undefined && !isTemporaryDevice(engine);
    const [, own] = await Promise.all([
      this.signedIn?.openFirst(first),
      hasOwn ? this.signedIn?.open(account.user) : undefined,
    ]);
    return own;
  }

  async adoptAccount(account: Account, secrets: SignInSecrets = {}): Promise<void> {
    const { engine } = this.#deps;
    await retireExpiredKeys(engine, account);
    await saveAccount(engine.writer, account);
    this.account = account;
    await engine.names.load();
    const openPool = await this.signIn(account);
    if (openPool !== undefined) {
      for (const plugin of engine.features.plugins()) plugin.onNewDevice?.(secrets);
      await engine.names.share(openPool);
    }
    await engine.session.authenticate();
    this.#deps.setStage('signedIn');
  }

  replaceDevice(account: Account): Promise<void> {
    const { engine } = this.#deps;
    const replaced = engine.sleep.whileOpen(engine.pools.keys(), () => this.#reopenAs(account));
    // The failure is ignored here because the caller gets it through `replaced`.
    this.replacing = replaced.catch(() => {});
    return replaced;
  }

  /** Replaces the connections and open pools of the former keys with new ones. */
  async #reopenAs(account: Account): Promise<void> {
    const { engine } = this.#deps;
    await saveAccount(engine.writer, account);
    // The old keys sign a final record that closes each of their logs. If those keys are gone, the logs just stay open.
    for (const openPool of engine.openPools.values())
      await openPool.closeLogs().catch((cause) => engine.fail('Logs could not be closed.', cause));
    this.account = account;
    engine.mesh.restart();
    await this.signedIn?.reopenAll();
    // The mesh restarts again at the end, because a connection that was made earlier belongs to a pool that has since
    // been closed.
    engine.mesh.restart();
    engine.session.reconnect();
  }

  #showSignInEnded(account: Account): void {
    const { engine } = this.#deps;
    this.signInEndedMs = expiryOf(engine.chains, account);
    engine.notify('info', say('signInExpired'));
  }

  endSignIn(account: Account): void {
    const { engine } = this.#deps;
    this.#showSignInEnded(account);
    this.account = undefined;
    this.#deps.retries.cancelAll();
    engine.mesh.restart();
    engine.session.reconnect();
    const closed = Promise.all([engine.features.signOut(), this.signedIn?.close()]);
    this.#deps.background(this.#lifecycle.run(() => closed));
    this.signedIn = undefined;
    engine.openPools.clear();
    engine.pools.clear();
    this.#deps.setStage('signedOut');
  }

  isKnownDevice(account: Account): Promise<boolean> {
    return this.#deps.engine.session.authenticateAs(this.#deviceOf(account));
  }

  async whileSigningIn<T>(run: () => Promise<T>): Promise<T> {
    this.isSigningIn = true;
    try {
      await this.prepareSignIn();
      return await run();
    } finally {
      this.isSigningIn = false;
      this.#deps.engine.changed();
    }
  }

  sessionDevice() {
    return this.account && this.#deviceOf(this.account);
  }

  #deviceOf({ realm, user, device, keys }: Account) {
    const sign = (message: Uint8Array) => this.#deps.engine.platform.keys.sign(keys, message);
    return { realm, user, device, sign };
  }
}
