// Caches this device's user chains or its pool chains. A stored chain is decoded only when it is first used, because
// the app needs few chains to show its first screen.

import {
  type Bytes,
  bytesUpTo,
  decodeCbor,
  ENVELOPE_BYTES_MAX,
  equalRefs,
  map,
  type Ref,
  type Result,
  refSchema,
  type StoredChainEntry,
  uint,
} from '@rockpool/protocol';
import { idOf } from '../../base/id-of.ts';
import type { ChainPosition, StoredChain } from './stored-chain.ts';

const ROW_BYTES_MAX = 16 * 1024;
const rowSchema = map({ ref: refSchema, envelope: bytesUpTo(ENVELOPE_BYTES_MAX), time: uint() });

type Validate<State> = (
  state: State | undefined,
  chainEntry: StoredChainEntry,
) => Result<{ state: State }>;

export class StoredChains<State extends ChainPosition> {
  /** Maps a chain's id (hex) to the decoded chain, or to its raw rows until the chain is first used. */
  readonly #chains = new Map<string, StoredChain<State> | [Bytes, ...Bytes[]]>();
  readonly #validate: Validate<State>;
  readonly #onNewer: (id: string) => void;

  /** `onNewer` is called if a stored chain has entries from a newer version, which can happen after a rollback. */
  constructor(validate: Validate<State>, onNewer: (id: string) => void) {
    this.#validate = validate;
    this.#onNewer = onNewer;
  }

  load(rows: Iterable<readonly [string, Bytes]>): void {
    for (const [key, row] of rows) {
      const [, , id = ''] = key.split('/');
      const stored = this.#chains.get(id);
      if (stored === undefined) this.#chains.set(id, [row]);
      else if (Array.isArray(stored)) stored.push(row);
    }
  }

  get(ref: Ref): StoredChain<State> | undefined {
    const id = idOf(ref);
    const stored = this.#chains.get(id);
    if (!Array.isArray(stored)) return stored;
    const chain = this.#replay(id, stored);
    if (chain === undefined) this.#chains.delete(id);
    else this.#chains.set(id, chain);
    return chain;
  }

  keep(chain: StoredChain<State>): void {
    if (chain.states.length > 0) this.#chains.set(idOf(chain.ref), chain);
  }

  refs(): readonly Ref[] {
    return [...this.#chains.values()].flatMap((stored) => {
      if (!Array.isArray(stored)) return [stored.ref];
      const first = decodeCbor(stored[0], rowSchema, ROW_BYTES_MAX);
      return first.ok ? [first.value.ref] : [];
    });
  }

  /**
   * Rebuilds a chain from its stored rows. Signatures are not checked, because they were verified before storing. The
   * chain stops before the first damaged row, and the next refresh fetches the rest again.
   */
  #replay(id: string, rows: readonly Bytes[]): StoredChain<State> | undefined {
    let chain: StoredChain<State> | undefined;
    for (const row of rows) {
      const decoded = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (!decoded.ok) break;
      const { ref, ...chainEntry } = decoded.value;
      const validated = this.#validate(chain?.states.at(-1), chainEntry);
      if (!validated.ok && validated.code === 'CHAIN_UNKNOWN_KIND') this.#onNewer(id);
      if (!validated.ok || !equalRefs(validated.value.state.ref, ref)) break;
      chain ??= { ref, entries: [], states: [] };
      chain.entries.push(chainEntry);
      chain.states.push(validated.value.state);
    }
    return chain;
  }
}
