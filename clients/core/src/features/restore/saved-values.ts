// [PER-10] Saves the shared values, and each pool's names, settings and push addresses, in the backup. A stream's name
// is derived from its content, so a device need not remember what it has saved.

import {
  type Bytes,
  concatBytes,
  encodeCbor,
  findDevice,
  type SharedValue,
  signInput,
  toHex,
  utf8,
  type WireRecord,
} from '@rockpool/protocol';
import {
  MAILBOX_ITEM_BYTES_MAX,
  MAILBOX_ITEMS_PER_PUT_MAX,
  MAILBOX_PUT_BYTES_MAX,
} from '@rockpool/protocol/limits';
import { taggedMac } from '@rockpool/protocol/mailbox';
import type { KeyPair } from '../../base/ports.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import { deviceRevocations, outlastsRevocations } from '../../identity/chains/ended-devices.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import { pointId } from '../../identity/person/person-keys.ts';
import { Section } from '../../identity/values/section.ts';
import { Cipher } from '../../mailbox/cipher.ts';
import { SHORT_ID_BYTES } from '../../mailbox/forms.ts';
import type { Item, Stream } from '../../mailbox/namespace.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { standingRecords } from '../../pool/standing-records.ts';
import type { Saved } from './forms.ts';
import type { Keyrings, SyncRun } from './keyrings.ts';
import { ALL_STANDING_BYTES_MAX, STANDING_BYTES_MAX, STANDING_RECORDS_MAX } from './limits.ts';
import { decodeIfSigned } from './proofs.ts';

/**
 * The devices' last-seen times are not saved, because they change at every start and a new device can do without them.
 */
export const UNSAVED_SECTION = 'seen';
/** This section of the shared values changes with every file, so it is split, and only changed parts are uploaded. */
const SPLIT_SECTION = 'transfer';
/** A section's stream has no pool id in its name, so `poolOf` returns this value for it. */
const NO_POOL = '';
const RECORD_OVERHEAD_BYTES = 24;

/** The streams that the backup should contain, by their names in hex. */
type Wanted = Map<string, { readonly name: Bytes; content(): Pick<Saved, 'section' | 'records'> }>;

export class SavedValues {
  readonly #engine: FeatureContext;
  readonly #signIn: SignIn;
  /** The names (in hex) of the backup's streams that need no download, because this device has all their content. */
  #merged = new Set<string>();

  constructor(engine: FeatureContext, signIn: SignIn) {
    this.#engine = engine;
    this.#signIn = signIn;
  }

  /** Merges the saved sections, and the saved records of the given pools. */
  async read(syncRun: SyncRun, keyrings: Keyrings, openPools: readonly OpenPool[]): Promise<void> {
    const [{ namespace }, pair] = [syncRun, keyrings.pair(syncRun.chain)];
    const wanted = pair && (await this.#expectedStreams(pair, openPools));
    const listed = syncRun.isThorough
      ? []
      : namespace.ofKind('values').map(({ name }) => toHex(name));
    this.#merged = new Set(listed.filter((it) => this.#merged.has(it) || wanted?.has(it)));
    const unread = streamsOf(syncRun, openPools).filter(
      (it) => !this.#merged.has(toHex(it.name)) && this.#cipherOf(it.name),
    );
    const read: (readonly [Stream, Item])[] = [];
    for await (const [stream, [item]] of namespace.readAll(unread))
      if (item) read.push([stream, item]);
    await Promise.all(
      read.map(async ([stream, item]) => {
        const openPool = openPools.find(({ id }) => id === poolOf(stream));
        if (await this.#merge(syncRun, keyrings, item, openPool))
          this.#merged.add(toHex(stream.name));
      }),
    );
  }

  async #merge(
    { chain }: SyncRun,
    { isRestoring }: Keyrings,
    item: Item,
    openPool: OpenPool | undefined,
  ): Promise<boolean> {
    const opened = await this.#cipherOf(item.name)?.open(item, item.data);
    const saved = await decodeIfSigned(this.#engine.platform.crypto, chain, 'personvalues', opened);
    if (saved === undefined || openPool?.scope.isClosed) return false;
    if (openPool !== undefined)
      return !(await openPool.peers.sync.receive(saved.records ?? [])).needsChains;
    const [device, [section = '', values = []] = []] = [toHex(saved.device), saved.section];
    const revocation = deviceRevocations(chain).ended.get(device);
    const { expiry = 0 } = findDevice(newestState(chain), saved.device) ?? {};
    // A revoked or expired device's values are accepted only during a restore, because the person may have removed
    // their only device before they could decrypt what it had saved.
    if ((revocation?.isShutOut || !outlastsRevocations(chain, expiry)) && !isRestoring) return true;
    const untilMs = revocation
      ? (chain.entries[revocation.seq]?.time ?? 0)
      : Number.POSITIVE_INFINITY;
    await this.#signIn.values.receive(
      section,
      values.filter(([, version]) => version <= untilMs),
      device,
    );
    return true;
  }

  /** Resolves to the streams that are no longer needed. */
  async write(
    syncRun: SyncRun,
    pair: KeyPair,
    openPools: readonly OpenPool[],
  ): Promise<readonly Stream[]> {
    const { namespace } = syncRun;
    const wanted = await this.#expectedStreams(pair, openPools);
    const cipher = new Cipher(this.#engine.platform, pointId(pair.pub), pair.priv);
    // The sections are uploaded first, in case there is not enough space for everything.
    const due = [...wanted.values()].filter(({ name }) => !this.#merged.has(toHex(name))).reverse();
    const contents = due.map(({ name, content }) => ({
      name,
      saved: { v: 1, device: syncRun.openPool.self.device, ...content() },
    }));
    let [items, bytes]: [Item[], number] = [[], 0];
    for (const [at, { name, saved }] of contents.entries()) {
      const [place, encoded] = [
        { kind: 'values', name, from: 0, to: 1 } as const,
        encodeCbor(saved),
      ];
      const sig = await this.#engine.sign(signInput('personvalues', encoded));
      const data = await cipher.encrypt(place, [encodeCbor([encoded, sig])]);
      items.push({ ...place, data });
      bytes += data.length;
      const hasSpace =
        bytes + MAILBOX_ITEM_BYTES_MAX <= MAILBOX_PUT_BYTES_MAX &&
        items.length < MAILBOX_ITEMS_PER_PUT_MAX;
      if (hasSpace && at + 1 < contents.length) continue;
      syncRun.checkEncryption();
      await namespace.put(items);
      for (const item of items) this.#merged.add(toHex(item.name));
      [items, bytes] = [[], 0];
    }
    const isReplaced = ({ name }: Stream) =>
      this.#merged.has(toHex(name)) && !wanted.has(toHex(name));
    const isLeft = (it: Stream) => this.#engine.pools.get(poolOf(it))?.isMember === false;
    const open = openPools.filter(({ scope }) => !scope.isClosed);
    return [
      ...streamsOf(syncRun, open).filter(isReplaced),
      ...namespace.ofKind('values').filter(isLeft),
    ];
  }

  /**
   * The sections are added after the last await, so that no section changes between computing its name and reading its
   * content.
   */
  async #expectedStreams({ priv, pub }: KeyPair, openPools: readonly OpenPool[]): Promise<Wanted> {
    const [wanted, id]: [Wanted, Bytes] = [new Map(), pointId(pub)];
    const nameOf = (...content: Bytes[]) =>
      concatBytes(
        id,
        taggedMac('person', priv, utf8('name'), ...content).subarray(0, SHORT_ID_BYTES),
      );
    for (const openPool of openPools) {
      if (openPool.scope.isClosed || !(openPool.isOwn || openPool.view().mailbox?.isOn)) continue;
      const records = recordsWithinQuota(await standingRecords(openPool), this.#engine.pools.size);
      const name = concatBytes(nameOf(...records.map(({ record }) => record)), openPool.ref[1]);
      wanted.set(toHex(name), { name, content: () => ({ records }) });
    }
    for (const [section, stored] of this.#signIn.values.sections) {
      if (section === UNSAVED_SECTION || stored.values.size === 0) continue;
      for (const part of section === SPLIT_SECTION ? partsOf(stored) : [stored]) {
        const name = nameOf(part.digest, utf8(section));
        wanted.set(toHex(name), {
          name,
          content: () => ({ section: [section, [...part.values.values()]] }),
        });
      }
    }
    return wanted;
  }

  #cipherOf(name: Bytes): Cipher | undefined {
    const id = name.subarray(0, SHORT_ID_BYTES);
    const pair = this.#signIn.personKeys.pairs.get(toHex(id));
    return pair && new Cipher(this.#engine.platform, id, pair.priv);
  }
}

function poolOf({ name }: Stream): string {
  return toHex(name.subarray(2 * SHORT_ID_BYTES));
}

/** Returns the streams of the sections and of the given pools. */
function streamsOf({ namespace }: SyncRun, openPools: readonly OpenPool[]): readonly Stream[] {
  const pools = new Set([NO_POOL, ...openPools.map(({ id }) => id)]);
  return namespace.ofKind('values').filter((it) => pools.has(poolOf(it)));
}

function recordsWithinQuota(records: readonly WireRecord[], pools: number): readonly WireRecord[] {
  let bytes = 0;
  return records.slice(0, STANDING_RECORDS_MAX).filter(({ record, body }) => {
    bytes += record.length + (body?.length ?? 0) + RECORD_OVERHEAD_BYTES;
    return bytes <= Math.min(STANDING_BYTES_MAX, ALL_STANDING_BYTES_MAX / pools);
  });
}

/**
 * Sorts the values by version, and starts a new part after each key that ends in `0`, which is one in sixteen because
 * the keys are hashes. All devices thus split alike, and adding a value or dropping the oldest changes only one part.
 */
function partsOf({ values }: Section): readonly Section[] {
  const parts: SharedValue[][] = [[]];
  const sorted = [...values.values()].sort((a, b) => a[1] - b[1] || (a[0] < b[0] ? -1 : 1));
  for (const value of sorted) {
    parts.at(-1)?.push(value);
    if (value[0].endsWith('0')) parts.push([]);
  }
  return parts.flatMap((part) => (part[0] === undefined ? [] : sectionOf(part[0], part)));
}

/**
 * Caches the `Section` of each part under its first value, so that an unchanged part's digest is not computed again.
 */
const SECTIONS = new WeakMap<SharedValue, Section>();

function sectionOf(first: SharedValue, part: readonly SharedValue[]): Section {
  const known = SECTIONS.get(first);
  if (known?.values.size === part.length && part.every((it) => known.values.get(it[0]) === it))
    return known;
  const section = new Section();
  for (const value of part) section.merge(value);
  SECTIONS.set(first, section);
  return section;
}
