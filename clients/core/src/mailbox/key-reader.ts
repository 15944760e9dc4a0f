// [BOX-6] [BOX-8] Verifies the keys that a namespace lists, and unwraps the keys that are wrapped for this device or
// its person.

import {
  type Bytes,
  CLOCK_SKEW_MAX_MS,
  concatBytes,
  equalBytes,
  fromHex,
  signInput,
  taggedHash,
  toHex,
  utf8,
} from '@rockpool/protocol';
import { MAILBOX_KEY_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import type { KeyPair } from '../base/ports.ts';
import { masked } from '../identity/person/opener.ts';
import { type PersonKeys, pointId } from '../identity/person/person-keys.ts';
import { loadRetiredKeys } from '../identity/retired-keys.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { Cipher } from './cipher.ts';
import {
  decoded,
  type KeyStatement,
  SHORT_ID_BYTES,
  statementSchema,
  wrappedKeysSchema,
} from './forms.ts';
import { FreshChains, type PoolForChains } from './fresh-chains.ts';
import {
  BACKUP_KEYS_PER_ACCOUNT_MAX,
  KEYS_PER_ACCOUNT_MAX,
  WRAPPED_KEYS_TRIED_MAX,
} from './limits.ts';
import type { Namespace, Stream } from './namespace.ts';

export interface Key {
  readonly id: Bytes;
  readonly statement: KeyStatement;
  readonly encoded: Bytes;
  /** This is set once a signature of the statement has been verified. */
  sig?: Bytes;
  /**
   * The signature, and the keys wrapped for this device, that are yet to be checked, by stream id. They are kept per
   * stream, because any member can upload a copy of the statement with a forged signature or wrapped key.
   */
  readonly untried: Map<
    string,
    { readonly sig: Bytes; readonly grants: readonly (readonly [UnwrappingKey, Bytes])[] }
  >;
  /**
   * [PER-12] Copies of this key that are encrypted with newer keys. Each element is the newer key's id followed by the
   * encrypted secret, in hex.
   */
  readonly links: Set<string>;
  secret?: Bytes;
  cipher?: Cipher;
}

export type OpenKey = Key & { readonly secret: Bytes; readonly cipher: Cipher };

/**
 * A private key with which this device can unwrap mailbox keys: its current or former device keys, or one of the
 * account's person keys. For a person key, `device` is the id of that key.
 */
interface UnwrappingKey {
  readonly device: Bytes;
  readonly keys: string | KeyPair;
}
/** What the key reader needs from a pool, which may be closed. */
export type PoolForKeys = PoolForChains & Pick<OpenPool, 'ref' | 'self' | 'personKeys'>;

export const SECRET_BYTES = 32;

export class KeyReader {
  /** The map's keys are key ids in hex. */
  readonly byId = new Map<string, Key>();
  /**
   * Maps a stream id to the stream's key id (hex), and to the devices (truncated ids in hex) for which the stream has a
   * wrapped key.
   */
  readonly wrappedKeys = new Map<string, { version: number; key: string; devices: Set<string> }>();
  readonly chains: FreshChains;
  readonly #deps: { readonly openPool: PoolForKeys; readonly namespace: Namespace };
  /** Remembers the person's key pairs as they were when the wrapped keys were last read. */
  #pairs: PersonKeys['pairs'] | undefined;

  constructor(deps: { readonly openPool: PoolForKeys; readonly namespace: Namespace }) {
    this.#deps = deps;
    this.chains = new FreshChains(deps.openPool);
  }

  /**
   * Returns the key whose id is at the start of a stream's name or of an encrypted status. Returns undefined unless
   * this device has unwrapped that key.
   */
  of(name: Bytes): OpenKey | undefined {
    const key = this.byId.get(shortHex(name));
    return key && isOpen(key) ? key : undefined;
  }

  /** Reads the wrapped keys that are new in the namespace. Resolves with true if there were any. */
  async read(): Promise<boolean> {
    const { namespace, openPool } = this.#deps;
    await openPool.personKeys.fetched;
    const { pairs } = openPool.personKeys;
    const isTriedAgain = ({ name }: Stream) => {
      const key = this.byId.get(shortHex(name));
      const isHidden = key?.sig && this.isHidden(key.statement);
      return pairs !== this.#pairs && this.of(name) === undefined && !isHidden;
    };
    const changed = namespace
      .ofKind('key')
      .filter((it) => this.wrappedKeys.get(it.id)?.version !== it.version || isTriedAgain(it));
    const gone = [...this.wrappedKeys.keys()].filter((id) => !namespace.streams.has(id));
    for (const id of gone) this.wrappedKeys.delete(id);
    const retired = changed.length > 0 && (await loadRetiredKeys(openPool.deps.platform.store));
    const ofPerson = [...pairs.values()].map((keys) => ({ device: pointId(keys.pub), keys }));
    const holders = new Map<string, UnwrappingKey>(
      [openPool.self, ...(retired ? [retired] : []), ...ofPerson].map((it) => [
        shortHex(it.device),
        it,
      ]),
    );
    const found = new Map<Stream, Set<string>>();
    for await (const [stream, items] of namespace.readAll(changed)) {
      const devices = items.flatMap(({ data }) => this.#addWrappedKeys(stream, data, holders));
      found.set(stream, new Set([...(found.get(stream) ?? []), ...devices]));
    }
    this.#pairs = pairs;
    for (const [{ id, version, name }, devices] of found) {
      this.wrappedKeys.set(id, { version, key: shortHex(name), devices });
    }
    if (changed.length + gone.length > 0) this.onWrappedKeysChanged();
    const listed = new Set([...this.wrappedKeys.values()].map(({ key }) => key));
    for (const [id, key] of this.byId) if (!isOpen(key) && !listed.has(id)) this.byId.delete(id);
    for (const key of this.byId.values()) await this.#verify(key);
    for (const key of this.valid()) await this.#unwrap(key);
    return changed.length > 0;
  }

  /** Returns whether the key protects history that is hidden from this person, so it will never be wrapped for them. */
  protected isHidden(_key: KeyStatement): boolean {
    return false;
  }

  protected onWrappedKeysChanged(): void {}

  /** Returns the devices (truncated ids in hex) for which the item has a wrapped key. */
  #addWrappedKeys(
    stream: Stream,
    data: Bytes,
    holders: ReadonlyMap<string, UnwrappingKey>,
  ): readonly string[] {
    const item = decoded(data, wrappedKeysSchema);
    const statement = decoded(item?.statement, statementSchema);
    if (item === undefined || statement === undefined) return [];
    const id = idOf(item.statement);
    if (toHex(id) !== shortHex(stream.name)) return [];
    const key: Key = this.byId.get(toHex(id)) ?? {
      id,
      statement,
      encoded: item.statement,
      untried: new Map(),
      links: new Set(),
    };
    for (const [to, encrypted] of item.grants.slice(0, 1))
      if (encrypted.length === SECRET_BYTES) key.links.add(toHex(concatBytes(to, encrypted)));
    const own = item.grants.flatMap(([device, encrypted]) => {
      const holder = holders.get(toHex(device));
      return holder ? [[holder, encrypted] as const] : [];
    });
    const wrappedKeys = [...(key.untried.get(stream.id)?.grants ?? []), ...own].slice(
      -WRAPPED_KEYS_TRIED_MAX,
    );
    if (!isOpen(key)) key.untried.set(stream.id, { sig: item.sig, grants: wrappedKeys });
    this.byId.set(toHex(id), key);
    return item.grants.map(([device]) => toHex(device));
  }

  async #verify(key: Key): Promise<void> {
    if (key.sig !== undefined || key.untried.size === 0) return;
    const { members, deps, ref } = this.#deps.openPool;
    const { user, device, pool } = key.statement;
    if (members.device(toHex(device)) === undefined) await this.chains.read([user]);
    const maker = members.device(toHex(device));
    if (maker === undefined) return;
    const mayMake =
      equalBytes(pool, ref[1]) &&
      // A mailbox key is not valid in the backup, where it would last for ever and let every new member decrypt old
      // mail.
      (key.statement.backup === 1) === this.#deps.namespace.isBackup &&
      equalBytes(maker.user[1], user[1]) &&
      maker.entry.capability === 'full';
    const message = signInput('mailboxkey', key.encoded);
    for (const [stream, { sig }] of key.untried) {
      if (mayMake && (await deps.platform.crypto.verifyP256(maker.sign, message, sig)))
        key.sig = sig;
      if (key.sig !== undefined) return;
      key.untried.delete(stream);
    }
  }

  async #unwrap(key: Key): Promise<void> {
    const { platform } = this.#deps.openPool.deps;
    const wrappedKeys = [...key.untried.values()].flatMap((it) => it.grants);
    key.untried.clear();
    const [linked] = isOpen(key) ? [] : this.linksOf(key);
    if (linked)
      Object.assign(key, {
        secret: linked.secret,
        cipher: new Cipher(platform, key.id, linked.secret),
      });
    for (const [{ keys, device }, encrypted] of wrappedKeys) {
      if (isOpen(key)) return;
      const info = wrappedKeyInfo(key.id, device);
      const secret = await (typeof keys === 'string'
        ? platform.keys.open(keys, encrypted, info)
        : platform.crypto.open?.(keys, encrypted, info));
      // Anybody can encrypt a secret to this device, so only the secret whose hash is in the signed statement is
      // accepted.
      if (secret === undefined || !equalBytes(hashOf(secret), key.statement.secret)) continue;
      Object.assign(key, { secret, cipher: new Cipher(platform, key.id, secret) });
    }
  }

  /** Returns each available newer key that decrypts the given key, together with the decrypted and verified secret. */
  protected linksOf({ id, links, statement }: Key) {
    return [...links].flatMap((link) => {
      const bytes = fromHex(link) ?? id;
      const newer = this.of(bytes);
      if (newer === undefined || newer.statement.ms <= statement.ms) return [];
      const secret = masked(bytes.subarray(SHORT_ID_BYTES), newer.secret, id);
      return equalBytes(hashOf(secret), statement.secret) ? [{ newer, secret }] : [];
    });
  }

  /** Returns the signed keys whose items may still exist, newest first. */
  protected valid(): readonly Key[] {
    const nowMs = this.#deps.openPool.deps.session.nowMs();
    const { isBackup } = this.#deps.namespace;
    const isAlive = ({ ms }: KeyStatement) =>
      ms < nowMs + CLOCK_SKEW_MAX_MS && (isBackup || nowMs < ms + MAILBOX_KEY_LIFE_MAX_MS);
    const keys = [...this.byId.values()].filter((it) => it.sig && isAlive(it.statement));
    keys.sort((a, b) => b.statement.ms - a.statement.ms);
    const byAccount = Map.groupBy(keys, ({ statement }) => toHex(statement.user[1]));
    const counted = new Set(
      [...byAccount.values()].flatMap((it) =>
        isBackup ? it.slice(0, BACKUP_KEYS_PER_ACCOUNT_MAX) : it.slice(0, KEYS_PER_ACCOUNT_MAX),
      ),
    );
    return keys.filter((key) => counted.has(key));
  }
}

export function isOpen(key: Key): key is OpenKey {
  return key.cipher !== undefined;
}

export function shortHex(bytes: Bytes): string {
  return toHex(bytes.subarray(0, SHORT_ID_BYTES));
}

/** A key's id is the hash of its whole statement, so nobody can attach another creator or audience to the same id. */
export function idOf(statement: Bytes): Bytes {
  return taggedHash('mailboxkey', statement).slice(0, SHORT_ID_BYTES);
}

export function hashOf(secret: Bytes): Bytes {
  return taggedHash('mailboxsecret', secret);
}

export function wrappedKeyInfo(keyId: Bytes, device: Bytes): Bytes {
  return concatBytes(utf8('rockpool/mailbox-grant/v1\0'), keyId, device);
}
