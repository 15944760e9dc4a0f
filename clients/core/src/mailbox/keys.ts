// [BOX-6] to [BOX-8] Chooses the key with which this device encrypts in one pool's namespace, and creates one if none
// is suitable. The server stores all keys in wrapped form, so the copies on this device are only a cache.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Bytes, concatBytes, encodeCbor, signInput, toHex } from '@rockpool/protocol';
import { masked } from '../identity/person/opener.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { Cipher } from './cipher.ts';
import type { KeyStatement } from './forms.ts';
import {
  hashOf,
  idOf,
  isOpen,
  type Key,
  KeyReader,
  type OpenKey,
  SECRET_BYTES,
  shortHex,
} from './key-reader.ts';
import { KeyRules } from './key-rules.ts';
import { KeyWrapper } from './key-wrapper.ts';
import { KEY_ROTATION_MS } from './limits.ts';
import type { Namespace } from './namespace.ts';
import { NotNow } from './task.ts';

export interface KeysDeps {
  readonly openPool: OpenPool;
  readonly namespace: Namespace;
  /** Returns whether this device is online, and has read the namespace and the chains since it connected. */
  mayEncrypt(): boolean;
  /** Returns whether a node pushes the pool's new chain entries to this device. A phone follows only some pools. */
  isFollowed(): boolean;
}

export class Keys extends KeyReader {
  readonly #deps: KeysDeps;
  readonly wrapper: KeyWrapper;
  #rules: KeyRules | undefined;
  #hasReadRevocations = false;
  /** Key work is queued, because records and files are uploaded concurrently and must not each create a key. */
  readonly #queue = new SerialQueue();

  constructor(deps: KeysDeps) {
    super(deps);
    this.#deps = deps;
    this.wrapper = new KeyWrapper({
      ...deps,
      keys: this,
      rules: () => this.rules,
      checkAllowed: () => this.#checkAllowed(),
    });
  }

  get rules(): KeyRules {
    this.#rules ??= new KeyRules(this.#deps.openPool);
    return this.#rules;
  }

  /** Call this when a chain or a rule has changed. */
  outdate(): void {
    this.#rules = undefined;
    this.wrapper.outdate();
  }

  /** Returns the ids of the keys that this device should have but cannot unwrap. */
  lacking(): readonly Bytes[] {
    const { userId } = this.#deps.openPool;
    return this.#inUse()
      .filter((key) => !isOpen(key) && this.rules.admits(userId, key.statement.before))
      .map(({ id }) => id);
  }

  /**
   * Returns whether a missing key was wrapped for this device, but unwrapping it fails. Other devices think that this
   * device has the key, and wrap it again only if asked.
   */
  get hasJunkWrappedKey(): boolean {
    return this.lacking().some((id) => !this.wrapper.lacks({ id })(this.#deps.openPool.self));
  }

  get hasOpenKey(): boolean {
    return [...this.byId.values()].some(isOpen);
  }

  override async read(): Promise<boolean> {
    const hasNew = await super.read();
    if (hasNew) this.#hasReadRevocations = false;
    return hasNew;
  }

  protected override isHidden({ before }: KeyStatement): boolean {
    return !this.rules.admits(this.#deps.openPool.userId, before);
  }

  protected override onWrappedKeysChanged(): void {
    this.wrapper.outdate();
  }

  /**
   * [PER-12] Wraps a backup key under a newer key for the same people, if such a key exists. Otherwise each renewed
   * device would need a wrapped copy of every key that the pool has ever had. Resolves with true if a newer key unwraps
   * `key`.
   */
  async #wrapUnderNewerKey(key: OpenKey): Promise<boolean> {
    const [{ rules }, { statement }, lacks] = [this, key, this.wrapper.lacks(key)];
    const covers = ({ newer }: { newer: Key }) =>
      !lacks({ device: newer.id }) && rules.hasSameAudience(newer.statement, statement.before);
    if (this.linksOf(key).some(covers)) return true;
    const newer = this.#find(statement.before);
    const isBehind = !rules.hasHead(statement) || rules.unknownRevocations(statement).length > 0;
    if (newer === undefined || newer.statement.ms <= statement.ms || isBehind) return false;
    this.checkEncryption([newer]);
    const link = [newer.id, masked(key.secret, newer.secret, key.id)] as const;
    await this.wrapper.putItem(key, [link]);
    key.links.add(toHex(concatBytes(...link)));
    return true;
  }

  /** Returns the keys with which records or files in the namespace are encrypted. */
  #inUse(): readonly Key[] {
    const { namespace } = this.#deps;
    // In a backup all valid keys count as used, because its files are listed separately and only when needed.
    if (namespace.isBackup) return this.valid();
    const encrypted = [...namespace.ofKind('records'), ...namespace.ofKind('file')];
    const used = new Set(encrypted.map(({ name }) => shortHex(name)));
    return this.valid().filter(({ id }) => used.has(toHex(id)));
  }

  /** Wraps the keys that are in use for the devices that lack them. */
  async wrapAll(): Promise<void> {
    for (const key of this.#inUse().filter(isOpen)) {
      await this.#queue.run(async () => {
        if (this.#deps.namespace.isBackup && (await this.#wrapUnderNewerKey(key))) return;
        await this.wrapper.wrapForUpkeep(key);
      });
    }
  }

  /**
   * Returns a key to encrypt with, once it is wrapped for all recipients. `before` selects them: it is FOR_ALL, or
   * comes from `rules.beforeFor`. The caller must call `checkEncryption` right before it uploads.
   */
  forEncryption(before: number): Promise<OpenKey> {
    return this.#queue.run(async () => {
      this.#checkAllowed();
      if (!this.#deps.isFollowed()) await this.chains.read([this.#deps.openPool.ref]);
      // [CHAT-10] The invitee's chain is refreshed, because nodes do not report chain entries of a person who is not in
      // the pool.
      const { invitee } = this.#deps.openPool.members;
      if (invitee) await this.chains.read([invitee.entry.user]);
      // Another device may have created a key because of a revocation that this device does not know yet.
      if (!this.#hasReadRevocations)
        await this.chains.read(
          this.valid().flatMap((it) => this.rules.unknownChains(it.statement)),
        );
      this.#hasReadRevocations = true;
      const key = this.#find(before) ?? (await this.#findOrMake(before));
      await this.wrapper.wrapForUse(key);
      return key;
    });
  }

  /** Throws if this device has learnt of a revocation since it chose the given keys. */
  checkEncryption(keys: Iterable<OpenKey>): void {
    this.#checkAllowed();
    for (const { statement } of keys)
      if (!this.rules.excludesAllEnded(statement)) throw new NotNow('later');
  }

  #checkAllowed(): void {
    const { openPool, mayEncrypt } = this.#deps;
    if (!mayEncrypt() || openPool.isSendingPaused || this.rules.mayMissRemoval)
      throw new NotNow('later');
  }

  /**
   * Picks the oldest suitable key, so that all devices end up using the same one. In a backup it picks the newest,
   * because older keys are wrapped under that one.
   */
  #find(before: number): OpenKey | undefined {
    const { isBackup } = this.#deps.namespace;
    const nowMs = this.#deps.openPool.deps.session.nowMs();
    const fits = ({ statement }: Key) =>
      (isBackup || nowMs < statement.ms + KEY_ROTATION_MS) &&
      this.rules.excludesAllEnded(statement) &&
      this.rules.hasSameAudience(statement, before);
    const keys = this.valid().filter(isOpen);
    return isBackup ? keys.find(fits) : keys.findLast(fits);
  }

  async #findOrMake(before: number): Promise<OpenKey> {
    const { openPool } = this.#deps;
    await this.chains.read([openPool.ref]);
    const found = this.#find(before);
    if (found !== undefined) return found;
    await this.chains.read([...openPool.members.all().values()].map(({ entry }) => entry.user));
    return this.#find(before) ?? this.#make(before);
  }

  async #make(before: number): Promise<OpenKey> {
    const { deps, ref, self, head } = this.#deps.openPool;
    const secret = deps.platform.random.bytes(SECRET_BYTES);
    const statement: KeyStatement = {
      ...{ v: 1, pool: ref[1], secret: hashOf(secret), user: self.user, device: self.device, head },
      ms: Math.floor(deps.session.nowMs()),
      before: Math.min(before, head[0] + 1),
      endings: this.rules.revocations,
      ...(this.#deps.namespace.isBackup && { backup: 1 }),
    };
    const encoded = encodeCbor(statement);
    const sig = await deps.sign(signInput('mailboxkey', encoded));
    const id = idOf(encoded);
    const cipher = new Cipher(deps.platform, id, secret);
    const key = {
      id,
      statement,
      encoded,
      sig,
      untried: new Map(),
      links: new Set<string>(),
      secret,
      cipher,
    };
    this.byId.set(toHex(id), key);
    return key;
  }
}
