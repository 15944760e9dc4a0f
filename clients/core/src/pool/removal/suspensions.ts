// [CLI-20] Stores the removals that other devices have presented and no node has confirmed. Such a chain entry has no
// proof that it was committed, so it never enters the stored chain and proves no fork. The entry only suspends the
// member or devices that it names, until a node sends the chain entry with that seq.

import {
  type Bytes,
  bytesUpTo,
  decodeCbor,
  ENVELOPE_BYTES_MAX,
  encodeCbor,
  equalRefs,
  map,
  oneOf,
  type Ref,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Chains } from '../../identity/chains/chains.ts';
import { SUSPENSIONS_MAX } from './limits.ts';
import {
  checksOf,
  devicesEndedBy,
  isSettled,
  readRemoval,
  type SignedRemoval,
} from './signed-removal.ts';

export interface SuspensionsDeps {
  readonly platform: Pick<Platform, 'store'>;
  readonly writer: RowWriter;
  readonly chains: Pick<Chains, 'pool' | 'user' | 'verify' | 'refreshPool' | 'refreshUser'>;
  readonly session: { readonly online: boolean; nowMs(): number };
}

const rowSchema = map({ v: oneOf(1), envelope: bytesUpTo(ENVELOPE_BYTES_MAX) });
const ROW_BYTES_MAX = 2 * ENVELOPE_BYTES_MAX;

export class Suspensions {
  readonly #deps: SuspensionsDeps;
  readonly #onChanged: () => void;
  readonly #stored = new Map<string, SignedRemoval>();

  constructor(deps: SuspensionsDeps, onChanged: () => void) {
    this.#deps = deps;
    this.#onChanged = onChanged;
  }

  /** Loads the stored removals without verifying them, because the signatures were verified before the rows were written. */
  async load(): Promise<void> {
    const { platform, chains } = this.#deps;
    for (const [, row] of await platform.store.list(rowKeys.suspensions)) {
      const decoded = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      const removal = decoded.ok ? readRemoval(chains, decoded.value.envelope) : undefined;
      if (removal !== undefined) this.#stored.set(removal.id, removal);
    }
    this.onChainChanged();
  }

  all(): readonly SignedRemoval[] {
    return [...this.#stored.values()];
  }

  /** Returns true if a device (hex id) of this user is suspended. Without a pool, only the removals of devices count. */
  has(pool: Ref | undefined, user: Ref, device: string): boolean {
    return isSuspended(this.#stored.values(), pool, user, device);
  }

  /**
   * Handles a removal that a peer has sent. Returns undefined if it suspends nobody new. Otherwise returns a promise,
   * which resolves to false if the removal can be neither verified nor read from a node. This device then does not know
   * whether somebody must be kept out.
   */
  add(envelope: Bytes): Promise<boolean> | undefined {
    const { chains, session } = this.#deps;
    const removal = readRemoval(chains, envelope);
    if (removal === undefined || isSettled(chains, removal)) return undefined;
    const { pool, user } = removal;
    const isNew = (device: string) => !this.has(pool, user, device);
    return devicesEndedBy(chains, removal, session.nowMs()).some(isNew)
      ? this.#verify(removal)
      : undefined;
  }

  async #verify(removal: SignedRemoval): Promise<boolean> {
    const { chains, session } = this.#deps;
    const { id, envelope, pool, user } = removal;
    const checks = this.#checksOf(removal);
    const isValid = checks !== undefined && (await chains.verify(checks));
    if (isSettled(chains, removal)) return true;
    const readChain = async () => {
      if (session.online) await (pool ? chains.refreshPool(pool) : chains.refreshUser(user));
      return isSettled(chains, removal);
    };
    if (!isValid || this.#stored.size >= SUSPENSIONS_MAX) return readChain();
    this.#stored.set(id, removal);
    this.#onChanged();
    this.#save(id, encodeCbor({ v: 1, envelope }));
    // A failure is ignored, because the suspension applies whether or not the chain can be read, and the next
    // authentication reads the chain again.
    readChain().catch(() => {});
    return true;
  }

  /**
   * Drops the removals whose seq the stored chain has reached, and the removals whose signers have lost their right to
   * sign. A device that signs itself out does not invalidate the removals that it has signed.
   */
  onChainChanged(): void {
    const { chains } = this.#deps;
    const forced = this.all().filter(({ isSignOut }) => !isSignOut);
    const over = this.all().filter((it) => isSettled(chains, it) || !this.#checksOf(it, forced));
    for (const { id } of over) {
      this.#stored.delete(id);
      this.#save(id, undefined);
    }
    if (over.length > 0) this.#onChanged();
  }

  #checksOf(removal: SignedRemoval, others = this.all()) {
    const { chains, session } = this.#deps;
    const { pool, author, user } = removal;
    // A member who leaves is suspended by this very chain entry, so that suspension must not make the entry invalid.
    const isOwn = author !== undefined && equalRefs(author.user, user);
    if (author && isSuspended(others, isOwn ? undefined : pool, author.user, author.device))
      return undefined;
    return checksOf(chains, removal, session.nowMs());
  }

  /**
   * Stores or deletes a removal's row. A failure is harmless: at the next start, peers send a missing removal again,
   * and `load` drops an outdated one again.
   */
  #save(id: string, row: Bytes | undefined): void {
    this.#deps.writer.putUnawaited(rowKeys.suspensions + id, row);
  }
}

function isSuspended(
  removals: Iterable<SignedRemoval>,
  pool: Ref | undefined,
  user: Ref,
  device: string,
): boolean {
  for (const removal of removals) {
    if (!equalRefs(removal.user, user)) continue;
    const endsMembership = pool && removal.pool && equalRefs(removal.pool, pool);
    if (endsMembership || removal.devices?.includes(device)) return true;
  }
  return false;
}
