// [BOX-6] to [BOX-8] Manages the mailbox keys of one pool: creates new keys, and wraps the keys that this device has
// for other devices. The namespace has the wrapped keys, so nothing depends on the copies that are stored locally.

import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type Bytes,
  concatBytes,
  decodeCbor,
  encodeCbor,
  fromHex,
  type Ref,
  signInput,
  toHex,
  utf8,
} from '@rockpool/protocol';
import { MAILBOX_KEY_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { masked } from '../identity/person/opener.ts';
import { isPersonKeyValid, type PersonKey, pointId } from '../identity/person/person-keys.ts';
import { loadRetiredKeys } from '../identity/retired-keys.ts';
import type { PoolDevice } from '../pool/members/members.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { Cipher } from './cipher.ts';
import {
  decoded,
  type KeyStatement,
  SHORT_ID_BYTES,
  statementSchema,
  storedKeysSchema,
} from './forms.ts';
import {
  hashOf,
  idOf,
  isOpen,
  type Key,
  KeyReader,
  type OpenKey,
  SECRET_BYTES,
  shortHex,
  wrappedKeyInfo,
} from './key-reader.ts';
import { isForPeople, KeyRules } from './key-rules.ts';
import { KEY_ENCRYPTS_MS, WRAPPED_KEYS_PER_ITEM_MAX, WRAPPING_ACCOUNTS } from './limits.ts';
import { endOf, type Namespace, UNLISTED } from './namespace.ts';
import { NotNow } from './task.ts';

type Recipient = Pick<PoolDevice, 'device' | 'ecdh'> & { readonly person?: PersonKey };

export interface KeysDeps {
  readonly openPool: OpenPool;
  readonly namespace: Namespace;
  /** Returns whether this device is online, and has read the namespace and the chains since it connected. */
  mayEncrypt(): boolean;
  /** Returns whether a node tells this device of the pool's new chain entries. A phone is online in only some of its pools. */
  isFollowed(): boolean;
}

const STORED_INFO = utf8('rockpool/stored-keys/v1');

export class Keys extends KeyReader {
  readonly #deps: KeysDeps;
  /** Maps a key id (hex) to the devices (truncated ids in hex) that report that they could not unwrap the key. */
  readonly #askedFor = new Map<string, Set<string>>();
  /** The set has the keys that are wrapped for all their recipients. It saves a pass over all devices for each message. */
  #wrapped = new WeakSet<Key>();
  /**
   * For each key that this device has used or wrapped, says whether the next upkeep must look up the person keys of all
   * recipients.
   */
  readonly #isLookUpDue = new Map<Key, boolean>();
  #rules: KeyRules | undefined;
  #hasReadRevocations = false;
  /** Key work is queued, because records and files are uploaded concurrently and must not each create a key. */
  readonly #queue = new SerialQueue();

  constructor(deps: KeysDeps) {
    super(deps);
    this.#deps = deps;
  }

  get rules(): KeyRules {
    this.#rules ??= new KeyRules(this.#deps.openPool);
    return this.#rules;
  }

  /** Call this when a chain or a rule has changed. */
  outdate(): void {
    this.#rules = undefined;
    this.#wrapped = new WeakSet();
  }

  /** Returns the ids of the keys that this device should have but cannot unwrap. */
  lacking(): readonly Bytes[] {
    const { userId } = this.#deps.openPool;
    return this.#inUse()
      .filter((key) => !isOpen(key) && this.rules.admits(userId, key.statement.before))
      .map(({ id }) => id);
  }

  /**
   * Handles a status in which `device` (hex) says that it lacks the keys `ids`. The status stays listed while that
   * device is offline, so it is answered only once.
   */
  onLacking(device: string, ids: readonly Bytes[], wasSeen = false): void {
    const { namespace, openPool } = this.#deps;
    const short = device.slice(0, 2 * SHORT_ID_BYTES);
    const isAnswered = (id: Bytes) => {
      const own = namespace.own('key', concatBytes(id, openPool.self.device));
      return wasSeen && own && this.wrappedKeys.get(own.id)?.devices.has(short);
    };
    for (const id of ids.filter((it) => !isAnswered(it)).map(toHex)) {
      if (!this.byId.has(id)) continue;
      this.#askedFor.set(id, (this.#askedFor.get(id) ?? new Set()).add(short));
      this.#wrapped = new WeakSet();
    }
  }

  /**
   * Returns whether a missing key has a wrapped key for this device that does not unwrap. Nobody will wrap such a key
   * again unless asked.
   */
  get hasJunkWrappedKey(): boolean {
    return this.lacking().some((id) => !this.#lacks({ id })(this.#deps.openPool.self));
  }

  get hasOpenKey(): boolean {
    return [...this.byId.values()].some(isOpen);
  }

  /**
   * [BKP-16] Serialises the verified keys, with what has been read from their streams. The result is encrypted to this
   * device, because the keys also decrypt what is written after somebody has copied the device's store.
   */
  async stored(): Promise<Bytes> {
    const { deps, members, deviceId } = this.#deps.openPool;
    const point = members.device(deviceId)?.ecdh;
    const read = [...this.wrappedKeys].filter(([, { version }]) => version !== UNLISTED);
    const byKey = Map.groupBy(read, ([, { key }]) => key);
    const bytesOf = (all: Set<string>) => [...all].flatMap((it) => fromHex(it) ?? []);
    const all = [...this.byId].flatMap(([id, { encoded: statement, sig, links, secret }]) => {
      const streams = (byKey.get(id) ?? []).map(
        ([stream, { version, devices }]) => [stream, version, bytesOf(devices)] as const,
      );
      return sig
        ? { statement, sig, links: bytesOf(links), streams, ...(secret && { secret }) }
        : [];
    });
    return point
      ? deps.platform.crypto.encrypt(point, encodeCbor(all), STORED_INFO)
      : new Uint8Array(0);
  }

  /** Restores the stored keys that the namespace still lists. Call this before `read` has seen those keys. */
  async restore(encrypted: Bytes | undefined): Promise<void> {
    if (!encrypted?.length) return;
    const { namespace, openPool } = this.#deps;
    const { keys, store } = openPool.deps.platform;
    const open = async (holder?: { keys: string }) =>
      holder && keys.open(holder.keys, encrypted, STORED_INFO);
    const bytes = (await open(openPool.self)) ?? (await open(await loadRetiredKeys(store)));
    const all = bytes && decodeCbor(bytes, storedKeysSchema, bytes.length);
    for (const { statement: encoded, sig, links, secret, streams } of all?.ok ? all.value : []) {
      const [id, statement] = [idOf(encoded), decoded(encoded, statementSchema)];
      const listed = streams.filter(([stream]) => namespace.streams.has(stream));
      if (statement === undefined || listed.length === 0) continue;
      this.byId.set(toHex(id), {
        ...{ id, statement, encoded, sig, untried: new Map(), links: new Set(links.map(toHex)) },
        ...(secret && { secret, cipher: new Cipher(openPool.deps.platform, id, secret) }),
      });
      for (const [stream, version, devices] of listed)
        this.wrappedKeys.set(stream, {
          version,
          key: toHex(id),
          devices: new Set(devices.map(toHex)),
        });
    }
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
    this.#wrapped = new WeakSet();
  }

  /**
   * [PER-12] Wraps a backup key under a newer key for the same people, if such a key exists. Otherwise each renewed
   * device would need a wrapped copy of every key that the pool has ever had. Resolves with true if a newer key unwraps
   * `key`.
   */
  async #link(key: OpenKey): Promise<boolean> {
    const [{ rules }, { statement }, lacks] = [this, key, this.#lacks(key)];
    const covers = ({ newer }: { newer: Key }) =>
      !lacks({ device: newer.id }) && rules.hasSameAudience(newer.statement, statement.before);
    if (this.linksOf(key).some(covers)) return true;
    const newer = this.#find(statement.before);
    const isBehind = !rules.hasHead(statement) || rules.unknownRevocations(statement).length > 0;
    if (newer === undefined || newer.statement.ms <= statement.ms || isBehind) return false;
    this.checkEncryption([newer]);
    const link = [newer.id, masked(key.secret, newer.secret, key.id)] as const;
    await this.#putItem(key, [link]);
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
        if (this.#deps.namespace.isBackup && (await this.#link(key))) return;
        await this.#wrap(key, this.#isLookUpDue.get(key));
      });
    }
  }

  /**
   * Returns a key for records with the given `before`, once the key is wrapped for all recipients. The caller must call
   * `checkEncryption` right before it uploads.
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
        await this.chains.read(this.valid().flatMap((it) => this.#unknownChains(it)));
      this.#hasReadRevocations = true;
      const key = this.#find(before) ?? (await this.#findOrMake(before));
      // A member may have got a new person key since the key was last wrapped.
      if (!this.#isLookUpDue.has(key))
        this.#isLookUpDue.set(key, this.#deps.openPool.recipients.all().size > 0);
      await this.#wrap(key);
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
   * All devices converge on the same key: the oldest suitable key or, in a backup, the newest, under which the older
   * keys are wrapped.
   */
  #find(before: number): OpenKey | undefined {
    const { isBackup } = this.#deps.namespace;
    const nowMs = this.#deps.openPool.deps.session.nowMs();
    const fits = ({ statement }: Key) =>
      (isBackup || nowMs < statement.ms + KEY_ENCRYPTS_MS) &&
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

  #unknownChains({ statement }: Key): readonly Ref[] {
    return this.rules.unknownRevocations(statement).map(({ entry }) => entry.user);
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

  async #wrap(key: OpenKey, looksUpAll = false): Promise<void> {
    if (this.#wrapped.has(key) && !looksUpAll) return;
    const { openPool } = this.#deps;
    const isBehind = !this.rules.hasHead(key.statement);
    await this.chains.read([...(isBehind ? [openPool.ref] : []), ...this.#unknownChains(key)]);
    await this.chains.read(this.#withoutWrappedKey(key).map(({ user }) => user));
    const wrapped = this.#wrapped;
    const devices = [
      ...(await this.#peopleWithoutWrappedKey(key, looksUpAll)),
      ...this.#withoutWrappedKey(key),
    ];
    for (let at = 0; at < devices.length; at += WRAPPED_KEYS_PER_ITEM_MAX) {
      await this.#putWrappedKeys(key, devices.slice(at, at + WRAPPED_KEYS_PER_ITEM_MAX));
    }
    this.#askedFor.delete(toHex(key.id));
    wrapped.add(key);
  }

  #withoutWrappedKey(key: Key): readonly PoolDevice[] {
    return this.rules.recipientsOf(key.statement).filter(this.#lacks(key));
  }

  #lacks({ id }: Pick<Key, 'id'>): (recipient: Pick<Recipient, 'device'>) => boolean {
    const [{ namespace, openPool }, hex] = [this.#deps, toHex(id)];
    const wrappedKeys = [...this.wrappedKeys].filter(([, { key }]) => key === hex);
    const asking = this.#askedFor.get(hex);
    return ({ device }) => {
      const short = shortHex(device);
      const given = wrappedKeys.filter(([, { devices }]) => devices.has(short));
      if (!asking?.has(short)) return given.length === 0;
      const accounts = given.map(([stream]) => toHex(namespace.streams.get(stream)?.account ?? id));
      return openPool.isOwner || new Set(accounts).size < WRAPPING_ACCOUNTS;
    };
  }

  /** [PER-7] */
  async #peopleWithoutWrappedKey(key: Key, looksUpAll: boolean): Promise<readonly Recipient[]> {
    if (!isForPeople(key.statement)) return [];
    const { personKeys, userId } = this.#deps.openPool;
    const asked = looksUpAll
      ? this.rules.peopleOf(key.statement).map(({ entry }) => entry)
      : this.#withoutWrappedKey(key);
    const users = new Map(asked.map(({ user }) => [toHex(user[1]), user]));
    users.delete(userId);
    const found = await personKeys.lookUp([...users.values()]);
    if (looksUpAll || found === undefined) this.#isLookUpDue.set(key, found === undefined);
    const lacking = [...(found ?? []), ...(personKeys.own ? [personKeys.own] : [])]
      .map((person) => ({ device: pointId(person.point), ecdh: person.point, person }))
      .filter(this.#lacks(key));
    await this.chains.read(lacking.map(({ person }) => person.user));
    const mayGet = this.#mayGet(key);
    return lacking.filter(({ person }) => mayGet(person));
  }

  #mayGet({ statement }: Key): (person: PersonKey) => boolean {
    const { chains } = this.#deps.openPool.deps;
    const users = new Set(this.rules.peopleOf(statement).map(({ entry }) => toHex(entry.user[1])));
    return (person) =>
      users.has(toHex(person.user[1])) && isPersonKeyValid(person, chains.user(person.user));
  }

  async #putWrappedKeys(key: OpenKey, devices: readonly Recipient[]): Promise<void> {
    const { platform } = this.#deps.openPool.deps;
    const wrappedKeys = await Promise.all(
      devices.map(async ({ device, ecdh }) => {
        const encryption = platform.crypto.encrypt(
          ecdh,
          key.secret,
          wrappedKeyInfo(key.id, device),
        );
        // A member may have published an invalid key. An empty wrapped key is stored then, so that other devices do not
        // try too.
        const encrypted = await encryption.catch(() => new Uint8Array(0));
        return [device.subarray(0, SHORT_ID_BYTES), encrypted] as const;
      }),
    );
    this.#checkAllowed();
    const allowed = new Set(
      this.rules.recipientsOf(key.statement).map(({ device }) => toHex(device)),
    );
    const mayGet = this.#mayGet(key);
    if (
      !devices.every(({ device, person }) => (person ? mayGet(person) : allowed.has(toHex(device))))
    )
      throw new NotNow('later');
    await this.#putItem(key, wrappedKeys);
  }

  async #putItem(key: OpenKey, wrappedKeys: readonly (readonly [Bytes, Bytes])[]): Promise<void> {
    const { namespace, openPool } = this.#deps;
    const { session } = openPool.deps;
    const name = concatBytes(key.id, openPool.self.device);
    const from = endOf(namespace.own('key', name));
    const ageMs = Math.max(0, Math.floor(session.nowMs()) - key.statement.ms);
    const data = encodeCbor({ v: 1, statement: key.encoded, sig: key.sig, grants: wrappedKeys });
    await namespace.put([
      { kind: 'key', name, from, to: from + 1, lifeMs: MAILBOX_KEY_LIFE_MAX_MS - ageMs, data },
    ]);
    const { id = '', version = 0 } = namespace.own('key', name) ?? {};
    const all = [
      ...(this.wrappedKeys.get(id)?.devices ?? []),
      ...wrappedKeys.map(([device]) => toHex(device)),
    ];
    this.wrappedKeys.set(id, { version, key: toHex(key.id), devices: new Set(all) });
  }
}
