// Decides when this device reads and writes the backup of its person's own pool.

import { type Ref, toHex } from '@rockpool/protocol';
import type { Push } from '@rockpool/protocol/push';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import { passkeysOf } from '../../identity/chains/placeholder.ts';
import type { UserChain } from '../../identity/chains/stored-chain.ts';
import type { SignInSecrets } from '../../identity/person/opener.ts';
import { KeyRules } from '../../mailbox/key-rules.ts';
import { Namespace } from '../../mailbox/namespace.ts';
import type { MailboxService } from '../../mailbox/service.ts';
import { NotNow, Task } from '../../mailbox/task.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { RestoreView } from './api.ts';
import { Keyrings, type SyncRun } from './keyrings.ts';
import { LOCKED_PAUSES_MS, RECHECK_DELAY_MS } from './limits.ts';
import { withLookUpTimeout } from './look-up.ts';
import { SavedList } from './saved-list.ts';
import { SavedPushes } from './saved-pushes.ts';
import { SavedValues } from './saved-values.ts';
import { PrfResults } from './trials.ts';

export class SyncRuns {
  readonly keyrings: Keyrings;
  readonly trials: PrfResults;
  readonly list: SavedList;
  readonly service: MailboxService;
  readonly task: Task;
  /** These pools' names, settings or push addresses may have changed since they were last saved. */
  readonly due = new Set<OpenPool>();
  state: RestoreView['state'] = 'checking';
  isRestored = false;
  readonly #engine: FeatureContext;
  readonly #signIn: SignIn;
  readonly #namespace: Namespace;
  readonly #values: SavedValues;
  readonly #pushes: SavedPushes;
  readonly #recheck: Task;
  /** These pools went to sleep with unsaved records, because the backup had failed. */
  readonly #sleptUnsaved = new Set<string>();
  readonly #lockedPauses = [...LOCKED_PAUSES_MS];
  /** The secrets from a passkey or the paper key. They stay in memory only until the backup has been read with them. */
  #secrets: SignInSecrets | undefined;
  #backupSetting: boolean | undefined;
  #isListingStale = true;
  /**
   * A new device has only just fetched its chains, so it may read the backup without waiting for them to be refreshed.
   */
  #isNew = false;
  #onKeyringsRead = () => {};
  #onValuesRead = () => {};

  constructor(engine: FeatureContext, signIn: SignIn) {
    const { scope, account } = signIn;
    this.#engine = engine;
    this.#signIn = signIn;
    this.service = signIn.mailbox;
    this.#namespace = new Namespace(
      this.service,
      { ref: account.user, scope, self: account },
      () => {},
      ['person', 'values'],
    );
    this.keyrings = new Keyrings(engine, signIn);
    this.trials = new PrfResults(engine, account.user[1]);
    this.list = new SavedList(engine, signIn);
    this.#values = new SavedValues(engine, signIn);
    this.#pushes = new SavedPushes(engine, this.#namespace);
    this.task = new Task(scope, () => this.#run());
    this.#recheck = new Task(scope, async () => this.lookUpAgain());
    const onServiceChanged = () => void this.task.run();
    this.service.scheduler.join(scope, { urgent: [this.task], onServiceChanged });
  }

  get ownPool(): OpenPool | undefined {
    return this.#engine.openPools.get(toHex(this.#signIn.account.user[1]));
  }

  get isOn(): boolean {
    return this.#backupSetting === true;
  }

  /** Call this method with each view of the person's own pool. `isOn` is undefined until the setting is known. */
  onSwitch(isOn: boolean | undefined): void {
    if (isOn === this.#backupSetting) return;
    this.#backupSetting = isOn;
    this.#isListingStale ||= !this.#isNew;
    this.state = 'checking';
    this.#engine.changed();
    void this.task.run();
  }

  get isFetching(): boolean {
    return (
      this.#isNew &&
      this.state !== 'failed' &&
      !this.keyrings.isLocked &&
      this.#engine.session.online
    );
  }

  /** Returns whether this device syncs with the backup: it is saving or restoring, and the servers offer a backup. */
  get isWorking(): boolean {
    const { platform } = this.#engine;
    const isWanted = this.isOn || this.#isNew || this.#secrets !== undefined;
    return (
      isWanted &&
      this.service.hasBackup &&
      !platform.onlySends &&
      platform.crypto.open !== undefined
    );
  }

  /** Lists the backup again, because another device may have written to it. */
  lookUpAgain(): void {
    this.#isListingStale = true;
    if (this.isWorking) this.task.runAfter(0);
  }

  onNewDevice(secrets: SignInSecrets): void {
    const { personKeys, scope } = this.#signIn;
    this.#isNew = true;
    this.#secrets = secrets;
    if (secrets.trial) this.trials.track(secrets.trial);
    personKeys.signedInMs = scope.nowMs();
    personKeys.fetched = withLookUpTimeout(
      scope,
      new Promise<void>((resolve) => {
        this.#onKeyringsRead = resolve;
      }),
    );
    this.list.onNewDevice();
    personKeys.listFetched = withLookUpTimeout(
      scope,
      new Promise<void>((resolve) => {
        this.#onValuesRead = resolve;
      }),
    );
  }

  /** Decrypts the backup with these secrets. Resolves to whether the backup could be read. */
  async open(secrets: SignInSecrets): Promise<boolean> {
    this.#secrets = secrets;
    this.#isListingStale = true;
    await this.task.run();
    // A second run is needed if a run that was already under way failed before the requested run could begin.
    if (this.#secrets !== undefined) await this.task.run();
    return this.#secrets === undefined;
  }

  /** [PER-14] Resolves to an empty list if the backup is failing, so that messages do not wait for it. */
  async preparedPushes(pool: Ref): Promise<readonly Push[]> {
    const chain = this.#engine.chains.user(this.#signIn.account.user);
    if (chain === undefined || !this.isWorking) return [];
    try {
      if (this.#namespace.cursor === undefined) await this.#namespace.list();
      return await this.#pushes.read(chain, 'written', pool);
    } catch (cause) {
      if (cause instanceof NotNow && cause.reason !== 'later') return [];
      throw cause;
    }
  }

  /**
   * [PER-13] Adds newly derived passkey key pairs to the keyring. A passkey can restore only once a keyring with its
   * key pair has been saved.
   */
  async takeOpeners(chain: UserChain): Promise<void> {
    const openers = this.trials.dueOpeners(chain);
    if (openers.length === 0) return;
    await this.keyrings.add(chain, { openers }, true);
    this.state = 'checking';
    for (const { credential } of openers) this.trials.forget(credential);
  }

  async #run(): Promise<void> {
    const [openPool, { service }] = [this.ownPool, this];
    const chain = this.#engine.chains.user(this.#signIn.account.user);
    if (openPool === undefined || chain === undefined) return;
    if (service.offer !== undefined && !service.hasBackup) this.#forgetSecrets();
    if (this.#backupSetting === false) await this.keyrings.forget('own');
    await this.takeOpeners(chain);
    if (!this.isWorking || !(service.isUsable || this.#isNew)) return;
    const { length } = chain.entries;
    const checkEncryption = () => {
      const isSure =
        this.#mayWrite && !openPool.isSendingPaused && !new KeyRules(openPool).mayMissRemoval;
      if (!isSure || chain.entries.length !== length || openPool.scope.isClosed)
        throw new NotNow('later');
    };
    const openPools = [...this.due].filter(({ isMember }) => isMember);
    this.due.clear();
    const isThorough = this.#mayWrite && this.keyrings.isCheckDue;
    let isSaved = false;
    try {
      isSaved = await this.#syncRun(
        {
          openPool,
          chain,
          namespace: this.#namespace,
          secrets: this.#secrets,
          checkEncryption,
          isThorough,
        },
        openPools,
      );
      if (isSaved) this.#onSaved();
    } catch (cause) {
      this.#isListingStale = true;
      const isPassing = cause instanceof NotNow && ['later', 'off'].includes(cause.reason);
      this.state = !isPassing && this.#engine.session.online ? 'failed' : 'checking';
      throw cause;
    } finally {
      for (const it of isSaved ? [] : openPools) {
        this.due.add(it);
        if (it.scope.isClosed) this.onClosed(it);
      }
      this.#onKeyringsRead();
      this.#onValuesRead();
      this.#engine.changed();
    }
  }

  #onSaved(): void {
    this.state = 'saved';
    for (const id of this.#sleptUnsaved) this.#engine.sleep.outdate(id);
    this.#sleptUnsaved.clear();
  }

  onClosed(openPool: OpenPool): void {
    if (this.due.delete(openPool) && this.isOn) this.#sleptUnsaved.add(openPool.id);
  }

  get #mayWrite(): boolean {
    return this.isOn && this.service.isUsable && this.service.hasReadChains;
  }

  #forgetSecrets(): void {
    this.#secrets = undefined;
    this.#onKeyringsRead();
    this.#onValuesRead();
  }

  /** Resolves to false if the run could only read the backup, and not write it. */
  async #syncRun(syncRun: SyncRun, openPools: readonly OpenPool[]): Promise<boolean> {
    const [{ namespace, chain }, { keyrings }, areAllPoolsOpen] = [
      syncRun,
      this,
      this.service.isUsable,
    ];
    if (this.#isListingStale) {
      this.#isListingStale = false;
      await namespace.list();
    }
    await keyrings.read(syncRun);
    this.#onKeyringsRead();
    await this.#values.read(syncRun, keyrings, openPools);
    await keyrings.forget('isRestoring');
    if (syncRun.secrets === this.#secrets) this.#forgetSecrets();
    this.isRestored = keyrings.hasOpened && !keyrings.isLocked;
    this.#isNew &&= !areAllPoolsOpen;
    const pauseMs = keyrings.isLocked ? this.#lockedPauses.shift() : undefined;
    if (pauseMs !== undefined) this.#signIn.scope.after(pauseMs, () => this.lookUpAgain());
    if (keyrings.isLocked) await this.#pushes.wakeMembers(syncRun, openPools);
    if (!this.#mayWrite) return false;
    syncRun.checkEncryption();
    for (const it of openPools) if (!it.isOwn) await it.values.list(true, it.name);
    await this.list.save();
    const replaced = await keyrings.write(syncRun);
    const pair = keyrings.pair(chain);
    if (pair === undefined) throw new NotNow('later');
    const unneeded = [...replaced, ...(await this.#values.write(syncRun, pair, openPools))];
    const mayBeLocked = passkeysOf(chain).some(({ id }) => !keyrings.hasOpener(chain, id));
    unneeded.push(
      ...(mayBeLocked ? await this.#pushes.write(syncRun, pair, openPools) : this.#pushes.all),
    );
    await namespace.dropStreams(unneeded);
    if (syncRun.isThorough) await keyrings.trackCheck();
    // This device checks the backup again after deleting streams, because two devices may each delete the other's
    // streams as redundant at the same time.
    if (unneeded.length > 0) this.#recheck.postpone(RECHECK_DELAY_MS);
    return true;
  }
}
