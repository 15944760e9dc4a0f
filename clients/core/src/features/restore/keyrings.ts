// [PER-3] [PER-4] Decrypts the keyrings in the backup, stores their keys locally, and replaces them with one merged
// keyring. A keyring has the person's keys, encrypted for each device, each passkey and the paper key.

import {
  type Bytes,
  encodeCbor,
  equalBytes,
  signInput,
  taggedHash,
  toHex,
  utf8,
} from '@rockpool/protocol';
import type { KeyPair } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import { headOf, newestState, type UserChain } from '../../identity/chains/stored-chain.ts';
import { type Opener, type SignInSecrets, unwrapOpener } from '../../identity/person/opener.ts';
import { isPersonKeyValid, pointId } from '../../identity/person/person-keys.ts';
import { loadRetiredKeys } from '../../identity/retired-keys.ts';
import { decoded } from '../../mailbox/forms.ts';
import type { Item, Namespace, Stream } from '../../mailbox/namespace.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import {
  type Keyring,
  keyringInfo,
  keyringSchema,
  pairsSchema,
  type Row,
  rowSchema,
} from './forms.ts';
import { OPENERS_PER_PASSKEY_MAX, PAIRS_MAX, READ_BACK_INTERVAL_MS } from './limits.ts';
import {
  byAge,
  decodeIfSigned,
  isMatchingPair,
  isValidKeyStatement,
  isVouchedFor,
  knowsHead,
  paperPoint,
  passkeyOf,
} from './proofs.ts';

/** A sync run is one pass over the backup of the person's own pool. */
export interface SyncRun {
  readonly openPool: OpenPool;
  readonly namespace: Namespace;
  readonly chain: UserChain;
  /** The person has just supplied these secrets for decrypting the keyrings. */
  readonly secrets: SignInSecrets | undefined;
  /** A thorough run also downloads the streams that seem up to date, to detect damaged ones. */
  readonly isThorough: boolean;
  /**
   * Throws if an upload might be readable by a removed device, because the account's chain has grown since the run
   * began or this device may have missed a removal.
   */
  checkEncryption(): void;
}

export class Keyrings {
  /** The flag is true if the backup has a keyring of this account that this device cannot decrypt. */
  isLocked = false;
  /** The flag is true if this device has decrypted another device's keyring since it started. */
  hasOpened = false;
  readonly #engine: FeatureContext;
  readonly #signIn: SignIn;
  readonly #info: Bytes;
  #row: Row = { v: 1, pairs: [], openers: [] };
  /** The stream names (in hex) of the keyrings that need no download, because this device has all their keys. */
  readonly #merged = new Set<string>();

  constructor(engine: FeatureContext, signIn: SignIn) {
    this.#engine = engine;
    this.#signIn = signIn;
    this.#info = keyringInfo(signIn.account.user[1]);
  }

  get #rowKey(): string {
    return rowKeys.personKeys(this.#signIn.account.user[1]);
  }

  async load(): Promise<void> {
    this.#use(decoded(await this.#engine.platform.store.get(this.#rowKey), rowSchema) ?? this.#row);
  }

  openers(chain: UserChain): readonly Opener[] {
    return this.#row.openers.filter((it) => passkeyOf(it, chain));
  }

  hasOpener(chain: UserChain, credential: Bytes): boolean {
    return this.openers(chain).some((it) => equalBytes(it.credential, credential));
  }

  /** Returns the person's key in use, unless a revocation has invalidated it. */
  pair(chain: UserChain): KeyPair | undefined {
    const { own } = this.#row;
    return own && isPersonKeyValid(own, chain) ? this.#pairOf(own.point) : undefined;
  }

  /** Returns whether the person has decrypted a keyring on this device and the saved values have not been read since. */
  get isRestoring(): boolean {
    return this.#row.isRestoring === 1;
  }

  /**
   * Merges keys into the stored row. The lists are capped, so stored keys come first: a keyring written by a stolen
   * device must not push them out. `isFresh` means that `openers`, the passkeys' key pairs, come from a prompt here.
   */
  async add(
    chain: UserChain,
    { pairs = [], openers = [], own, isRestoring }: Partial<Row>,
    isFresh = false,
  ): Promise<void> {
    const { crypto } = this.#engine.platform;
    const vouched = await filterAsync(openers, (it) => isVouchedFor(crypto, it, chain));
    const added = await filterAsync(
      pairs,
      async (it) => !this.#pairOf(it.pub) && isMatchingPair(crypto, it),
    );
    const { own: stored, ...before } = this.#row;
    const [oldest] = [stored, own]
      .flatMap((it) => (it && isPersonKeyValid(it, chain) ? [it] : []))
      .sort(byAge);
    const inUse = added.filter(({ pub }) => oldest && equalBytes(pub, oldest.point));
    const all = distinct([...(isFresh ? vouched : []), ...this.openers(chain), ...vouched]);
    const byPasskey = Map.groupBy(all, ({ credential }) => toHex(credential));
    await this.#save({
      checkedMs: Math.floor(this.#engine.session.nowMs()),
      ...before,
      pairs: distinct([...inUse, ...before.pairs, ...added]).slice(0, PAIRS_MAX),
      openers: [...byPasskey.values()].flatMap((it) => it.slice(0, OPENERS_PER_PASSKEY_MAX)),
      ...(oldest && { own: oldest }),
      ...(isRestoring && { isRestoring }),
    });
    if (this.#row.pairs.length > before.pairs.length) this.#signIn.personKeys.changed();
  }

  /** Clears a field of the stored row. Clearing `own` retires the current key, which from then on only decrypts. */
  async forget(field: 'own' | 'isRestoring'): Promise<void> {
    if (this.#row[field] === undefined) return;
    const row = { ...this.#row };
    Reflect.deleteProperty(row, field);
    await this.#save(row);
  }

  get isCheckDue(): boolean {
    return this.#engine.session.nowMs() > (this.#row.checkedMs ?? 0) + READ_BACK_INTERVAL_MS;
  }

  trackCheck(): Promise<void> {
    return this.#save({ ...this.#row, checkedMs: Math.floor(this.#engine.session.nowMs()) });
  }

  #save(row: Row): Promise<void> {
    this.#use(row);
    return this.#engine.writer.put(this.#rowKey, encodeCbor(row));
  }

  #use(row: Row): void {
    const { personKeys, account } = this.#signIn;
    if (row.pairs.length !== this.#row.pairs.length || row.pairs.length === PAIRS_MAX)
      personKeys.pairs = new Map(row.pairs.map((it) => [toHex(pointId(it.pub)), it]));
    personKeys.own = row.own && { user: account.user, ...row.own };
    this.#row = row;
  }

  #pairOf(point: Bytes): KeyPair | undefined {
    return this.#signIn.personKeys.pairs.get(toHex(pointId(point)));
  }

  async read(syncRun: SyncRun): Promise<void> {
    const { namespace } = syncRun;
    if (syncRun.isThorough) this.#merged.clear();
    else this.#merged.add(toHex(this.#plannedKeyring(syncRun).name));
    const unread = namespace.ofKind('person').filter(({ name }) => !this.#merged.has(toHex(name)));
    const items = new Map<Stream, readonly Item[]>();
    for await (const [stream, more] of namespace.readAll(unread))
      items.set(stream, [...(items.get(stream) ?? []), ...more]);
    const locked: Bytes[] = [];
    for (const [stream, all] of items) locked.push(...(await this.#merge(syncRun, stream, all)));
    this.isLocked = locked.some((point) => this.#pairOf(point) === undefined);
  }

  /** Resolves to the keyring's public key if the keyring cannot be decrypted, and to an empty list otherwise. */
  async #merge(
    syncRun: SyncRun,
    stream: Stream,
    items: readonly Item[],
  ): Promise<readonly Bytes[]> {
    const [{ crypto }, { chain }] = [this.#engine.platform, syncRun];
    const statement = await decodeIfSigned(crypto, chain, 'personkey', items[0]?.data);
    const item =
      statement && items.find(({ data }) => equalBytes(taggedHash('person', data), statement.ring));
    const keyring = decoded(item?.data, keyringSchema);
    // A keyring that cites a chain entry that this device lacks is ignored. That entry may be a revocation, and this
    // device would then encrypt the keyring's new key to a revoked key.
    if (statement === undefined || keyring === undefined || !knowsHead(statement, chain)) return [];
    const { point, since, head } = statement;
    const priv = this.#pairOf(point)?.priv ?? (await this.#decryptPersonKey(syncRun, keyring));
    const pair = priv?.length === 32 ? { priv, pub: point } : undefined;
    const older = decoded(
      pair && (await crypto.open?.(pair, keyring.older, this.#info)),
      pairsSchema,
    );
    if (pair === undefined || older === undefined) {
      await this.add(chain, { openers: keyring.openers });
      return [point];
    }
    const own = isValidKeyStatement(statement, chain) && { own: { point, since, seq: head[0] } };
    await this.add(chain, {
      pairs: [pair, ...older],
      openers: keyring.openers,
      ...own,
      ...(syncRun.secrets && { isRestoring: 1 }),
    });
    if (this.#row.pairs.length < PAIRS_MAX) this.#merged.add(toHex(stream.name));
    this.hasOpened ||= !equalBytes(statement.device, syncRun.openPool.self.device);
    return [];
  }

  async #decryptPersonKey(
    { openPool, secrets = {} }: SyncRun,
    keyring: Keyring,
  ): Promise<Bytes | undefined> {
    const { crypto, keys, store } = this.#engine.platform;
    const slots = new Map(keyring.slots.map(([id, encrypted]) => [toHex(id), encrypted]));
    const slotOf = (point: Bytes | undefined) => point && slots.get(toHex(pointId(point)));
    const { passkey, paperKey } = secrets;
    const unwrapped = keyring.openers.map((it) => passkey && unwrapOpener(it, passkey.secret));
    for (const pair of [paperKey, ...unwrapped]) {
      const slot = slotOf(pair?.pub);
      const priv = pair && slot && (await crypto.open?.(pair, slot, this.#info));
      if (priv !== undefined) return priv;
    }
    for (const holder of [openPool.self, await loadRetiredKeys(store)]) {
      const slot = holder && slotOf((await keys.load(holder.keys))?.ecdh);
      if (holder && slot) return keys.open(holder.keys, slot, this.#info);
    }
    return undefined;
  }

  /** Returns the public keys to which this device would encrypt its keyring, and that keyring's name. */
  #plannedKeyring({ openPool, chain }: SyncRun) {
    const openers = this.openers(chain);
    const holders = [
      ...newestState(chain).devices.map(({ id }) => openPool.device(toHex(id))?.ecdh),
      ...openers.map(({ point }) => point),
      paperPoint(chain),
    ].filter((it) => it !== undefined);
    const points = [...holders, ...this.#row.pairs.map(({ pub }) => pub)].map(toHex).sort();
    const name = taggedHash(
      'person',
      utf8(points.join()),
      this.pair(chain)?.pub ?? Uint8Array.of(),
    );
    return { holders, openers, name };
  }

  /** Resolves to the streams that are no longer needed. */
  async write(syncRun: SyncRun): Promise<readonly Stream[]> {
    const [{ crypto }, { namespace, chain, openPool }] = [this.#engine.platform, syncRun];
    const head = headOf(newestState(chain));
    const pair = this.pair(chain) ?? (await crypto.createInviteKey());
    if (this.pair(chain) === undefined)
      await this.add(chain, {
        pairs: [pair],
        own: { point: pair.pub, since: head[0], seq: head[0] },
      });
    const { holders, openers, name } = this.#plannedKeyring(syncRun);
    // The stream must have both its items, the signed statement and the keyring. A failed `put` may have stored one.
    if (`${namespace.own('person', name)?.ranges}` !== '0,2' || !this.#merged.has(toHex(name))) {
      const encrypt = async (point: Bytes) => [
        pointId(point),
        await crypto.encrypt(point, pair.priv, this.#info),
      ];
      const others = encodeCbor(this.#row.pairs.filter(({ pub }) => !equalBytes(pub, pair.pub)));
      const older = await crypto.encrypt(pair.pub, others, this.#info);
      const keyring = encodeCbor({
        v: 1,
        slots: await Promise.all(holders.map(encrypt)),
        older,
        openers,
      });
      const statement = encodeCbor({
        ...{ v: 1, user: chain.ref[1], device: openPool.self.device, head, point: pair.pub },
        since: this.#row.own?.since,
        ring: taggedHash('person', keyring),
      });
      const signed = encodeCbor([
        statement,
        await this.#engine.sign(signInput('personkey', statement)),
      ]);
      syncRun.checkEncryption();
      await namespace.put(
        [signed, keyring].map((data, from) => ({ kind: 'person', name, from, to: from + 1, data })),
      );
      this.#merged.add(toHex(name));
    }
    return namespace
      .ofKind('person')
      .filter((it) => this.#merged.has(toHex(it.name)) && !equalBytes(it.name, name));
  }
}

async function filterAsync<T>(
  all: readonly T[],
  holds: (item: T) => Promise<boolean>,
): Promise<readonly T[]> {
  const verdicts = await Promise.all(all.map(holds));
  return all.filter((_, at) => verdicts[at]);
}

function distinct<T extends object>(all: readonly T[]): readonly T[] {
  return [...new Map(all.map((it) => [toHex(encodeCbor(it)), it])).values()];
}
