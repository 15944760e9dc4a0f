// Wraps a mailbox key for each device and person that may have it and lacks it, and uploads the wrapped keys.

import { type Bytes, concatBytes, encodeCbor, toHex } from '@rockpool/protocol';
import { MAILBOX_KEY_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { isPersonKeyValid, type PersonKey, pointId } from '../identity/person/person-keys.ts';
import type { PoolDevice } from '../pool/members/members.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { SHORT_ID_BYTES } from './forms.ts';
import { type Key, type KeyReader, type OpenKey, shortHex, wrappedKeyInfo } from './key-reader.ts';
import { isForPeople, type KeyRules } from './key-rules.ts';
import { WRAPPED_KEYS_PER_ITEM_MAX, WRAPPING_ACCOUNTS } from './limits.ts';
import { endOf, type Namespace } from './namespace.ts';
import { NotNow } from './task.ts';

type Recipient = Pick<PoolDevice, 'device' | 'ecdh'> & { readonly person?: PersonKey };

interface KeyWrapperDeps {
  readonly openPool: OpenPool;
  readonly namespace: Namespace;
  readonly keys: KeyReader;
  rules(): KeyRules;
  /** Throws if this device may not encrypt anything now. */
  checkAllowed(): void;
}

export class KeyWrapper {
  readonly #deps: KeyWrapperDeps;
  /** Maps a key id (hex) to the devices (truncated ids in hex) that report that they could not unwrap the key. */
  readonly #askedFor = new Map<string, Set<string>>();
  /** The set has the keys that are wrapped for all their recipients. It saves a pass over all devices for each message. */
  #wrapped = new WeakSet<Key>();
  /** For each key, says whether the next `wrapForUpkeep` must ask the servers for the person keys of all members. */
  readonly #isLookUpDue = new Map<Key, boolean>();

  constructor(deps: KeyWrapperDeps) {
    this.#deps = deps;
  }

  /** Must be called when the recipients or the wrapped keys in the namespace have changed. */
  outdate(): void {
    this.#wrapped = new WeakSet();
  }

  /** Wraps a key that is about to be used. Looking up every member's person key is left to `wrapForUpkeep`. */
  wrapForUse(key: OpenKey): Promise<void> {
    // A member may have got a new person key since the key was last wrapped.
    if (!this.#isLookUpDue.has(key))
      this.#isLookUpDue.set(key, this.#deps.openPool.recipients.all().size > 0);
    return this.#wrap(key);
  }

  wrapForUpkeep(key: OpenKey): Promise<void> {
    return this.#wrap(key, this.#isLookUpDue.get(key));
  }

  /**
   * Notes that `device` (hex) asks for the keys `ids` in its mailbox status. The status stays there for as long as that
   * device is offline, so a key is not wrapped again for a request that this device has already answered.
   */
  onLacking(device: string, ids: readonly Bytes[], wasSeen = false): void {
    const { namespace, openPool } = this.#deps;
    const short = device.slice(0, 2 * SHORT_ID_BYTES);
    const isAnswered = (id: Bytes) => {
      const own = namespace.own('key', concatBytes(id, openPool.self.device));
      return wasSeen && own && this.#deps.keys.wrappedKeys.get(own.id)?.devices.has(short);
    };
    for (const id of ids.filter((it) => !isAnswered(it)).map(toHex)) {
      if (!this.#deps.keys.byId.has(id)) continue;
      this.#askedFor.set(id, (this.#askedFor.get(id) ?? new Set()).add(short));
      this.#wrapped = new WeakSet();
    }
  }

  async #wrap(key: OpenKey, looksUpAll = false): Promise<void> {
    if (this.#wrapped.has(key) && !looksUpAll) return;
    const { openPool } = this.#deps;
    const isBehind = !this.#deps.rules().hasHead(key.statement);
    await this.#deps.keys.chains.read([
      ...(isBehind ? [openPool.ref] : []),
      ...this.#deps.rules().unknownChains(key.statement),
    ]);
    await this.#deps.keys.chains.read(this.#withoutWrappedKey(key).map(({ user }) => user));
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
    return this.#deps.rules().recipientsOf(key.statement).filter(this.lacks(key));
  }

  /** Returns a function that tells whether the key still has to be wrapped for a recipient. */
  lacks({ id }: Pick<Key, 'id'>): (recipient: Pick<Recipient, 'device'>) => boolean {
    const [{ namespace, openPool }, hex] = [this.#deps, toHex(id)];
    const wrappedKeys = [...this.#deps.keys.wrappedKeys].filter(([, { key }]) => key === hex);
    const asking = this.#askedFor.get(hex);
    return ({ device }) => {
      const short = shortHex(device);
      const given = wrappedKeys.filter(([, { devices }]) => devices.has(short));
      if (!asking?.has(short)) return given.length === 0;
      const accounts = given.map(([stream]) => toHex(namespace.streams.get(stream)?.account ?? id));
      return openPool.isOwner || new Set(accounts).size < WRAPPING_ACCOUNTS;
    };
  }

  /** [PER-7] Returns the person keys for which the key may be wrapped and has not been yet. */
  async #peopleWithoutWrappedKey(key: Key, looksUpAll: boolean): Promise<readonly Recipient[]> {
    if (!isForPeople(key.statement)) return [];
    const { personKeys, userId } = this.#deps.openPool;
    const asked = looksUpAll
      ? this.#deps
          .rules()
          .peopleOf(key.statement)
          .map(({ entry }) => entry)
      : this.#withoutWrappedKey(key);
    const users = new Map(asked.map(({ user }) => [toHex(user[1]), user]));
    users.delete(userId);
    const found = await personKeys.lookUp([...users.values()]);
    if (looksUpAll || found === undefined) this.#isLookUpDue.set(key, found === undefined);
    const lacking = [...(found ?? []), ...(personKeys.own ? [personKeys.own] : [])]
      .map((person) => ({ device: pointId(person.point), ecdh: person.point, person }))
      .filter(this.lacks(key));
    await this.#deps.keys.chains.read(lacking.map(({ person }) => person.user));
    const mayGet = this.#mayGet(key);
    return lacking.filter(({ person }) => mayGet(person));
  }

  #mayGet({ statement }: Key): (person: PersonKey) => boolean {
    const { chains } = this.#deps.openPool.deps;
    const users = new Set(
      this.#deps
        .rules()
        .peopleOf(statement)
        .map(({ entry }) => toHex(entry.user[1])),
    );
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
    this.#deps.checkAllowed();
    const allowed = new Set(
      this.#deps
        .rules()
        .recipientsOf(key.statement)
        .map(({ device }) => toHex(device)),
    );
    const mayGet = this.#mayGet(key);
    if (
      !devices.every(({ device, person }) => (person ? mayGet(person) : allowed.has(toHex(device))))
    )
      throw new NotNow('later');
    await this.putItem(key, wrappedKeys);
  }

  async putItem(key: OpenKey, wrappedKeys: readonly (readonly [Bytes, Bytes])[]): Promise<void> {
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
      ...(this.#deps.keys.wrappedKeys.get(id)?.devices ?? []),
      ...wrappedKeys.map(([device]) => toHex(device)),
    ];
    this.#deps.keys.wrappedKeys.set(id, { version, key: toHex(key.id), devices: new Set(all) });
  }
}
