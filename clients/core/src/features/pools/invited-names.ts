// Stores the names of the pool and the inviter from an invite link. They are shown until the pool's real name arrives
// from a member, which can take days.

import {
  DISPLAY_NAME_BYTES_MAX,
  decodeCbor,
  encodeCbor,
  type InviteLink,
  map,
  oneOf,
  POOL_NAME_BYTES_MAX,
  text,
  toHex,
} from '@rockpool/protocol';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { namesOfInvite } from '../../identity/arrival.ts';
import type { InviteNames } from '../../view/client.ts';

const ROW_BYTES_MAX = 256;
const rowSchema = map(
  { v: oneOf(1) },
  { pool: text(POOL_NAME_BYTES_MAX), by: text(DISPLAY_NAME_BYTES_MAX) },
);

const kept = new WeakMap<FeatureContext, InvitedNames>();

/** Each engine has one instance, because the code that joins a pool stores the names and the open pool shows them. */
export function invitedNamesOf(engine: FeatureContext): InvitedNames {
  const names = kept.get(engine) ?? new InvitedNames(engine);
  kept.set(engine, names);
  return names;
}

class InvitedNames {
  readonly #engine: FeatureContext;
  readonly #byPool = new Map<string, InviteNames>();

  constructor(engine: FeatureContext) {
    this.#engine = engine;
  }

  /** Skips rows that are damaged or from a newer version. Their pools are shown without the names from the link. */
  async load(): Promise<void> {
    for (const [key, row] of await this.#engine.platform.store.list(rowKeys.invitedAs)) {
      const decoded = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (!decoded.ok) continue;
      const { v: _, ...names } = decoded.value;
      this.#byPool.set(key.slice(rowKeys.invitedAs.length), names);
    }
  }

  of(poolId: string): InviteNames | undefined {
    return this.#byPool.get(poolId);
  }

  /** Call this method before joining, so that the pool is never shown without the names. */
  keep(link: InviteLink): void {
    const [poolId, names] = [toHex(link.pool[1]), namesOfInvite(link)];
    if (names === undefined) return;
    this.#byPool.set(poolId, names);
    this.#engine.writer.putUnawaited(rowKeys.invitedAs + poolId, encodeCbor({ v: 1, ...names }));
  }

  forget(poolId: string): void {
    if (this.#byPool.delete(poolId))
      this.#engine.writer.putUnawaited(rowKeys.invitedAs + poolId, undefined);
  }
}
