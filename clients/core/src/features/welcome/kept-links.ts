// [WEL-7] Stores the key of an invite link until this device has decrypted the link's welcome, because the tab may be
// closed right after joining.

import {
  bytes,
  decodeCbor,
  encodeCbor,
  INVITE_LIFE_MAX_MS,
  type InviteLink,
  map,
  oneOf,
  type SchemaType,
  toHex,
  uint,
} from '@rockpool/protocol';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';

const ROW_BYTES_MAX = 256;
const rowSchema = map({ v: oneOf(1), priv: bytes(32), pub: bytes(65), ms: uint() });
export type StoredInviteKey = SchemaType<typeof rowSchema>;

const kept = new WeakMap<FeatureContext, StoredInviteKeys>();

export function storedInviteKeysOf(engine: FeatureContext): StoredInviteKeys {
  const links = kept.get(engine) ?? new StoredInviteKeys(engine);
  kept.set(engine, links);
  return links;
}

export class StoredInviteKeys {
  readonly #engine: FeatureContext;
  readonly #byPool = new Map<string, StoredInviteKey | undefined>();

  constructor(engine: FeatureContext) {
    this.#engine = engine;
  }

  async load(): Promise<void> {
    const { store, clock } = this.#engine.platform;
    for (const [key, row] of await store.list(rowKeys.welcomeLinks)) {
      const poolId = key.slice(rowKeys.welcomeLinks.length);
      const read = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      this.#byPool.set(poolId, read.ok ? read.value : undefined);
      if (!read.ok || clock.nowMs() > read.value.ms + INVITE_LIFE_MAX_MS) this.forget(poolId);
    }
  }

  of(poolId: string): StoredInviteKey | undefined {
    return this.#byPool.get(poolId);
  }

  keep({ pool, priv, pub }: InviteLink): Promise<void> {
    const { writer, platform } = this.#engine;
    const link = { v: 1, priv, pub, ms: Math.floor(platform.clock.nowMs()) } as const;
    this.#byPool.set(toHex(pool[1]), link);
    return writer.put(rowKeys.welcomeLinks + toHex(pool[1]), encodeCbor(link));
  }

  forget(poolId: string): void {
    if (!this.#byPool.delete(poolId)) return;
    // A failure is ignored, because the engine logs every failure of its store and the next start finds the row again.
    this.#engine.writer.erase(rowKeys.welcomeLinks + poolId).catch(() => {});
  }
}
