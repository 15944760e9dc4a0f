// [PUSH-4] Stores a marker while a pool has pushes that no node has accepted, so that they can be sent after a restart.

import { decodeCbor, encodeCbor, map, oneOf, uint } from '@rockpool/protocol';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';

const schema = map({ v: oneOf(1), sinceMs: uint() });
const ROW_BYTES_MAX = 64;

export class PendingPushMarker {
  readonly #engine: FeatureContext;
  readonly #key: string;
  #isStored = false;

  constructor(engine: FeatureContext, pool: Uint8Array) {
    this.#engine = engine;
    this.#key = rowKeys.duePushes(pool);
  }

  get isStored(): boolean {
    return this.#isStored;
  }

  /** Resolves to the time from which this device's messages may lack their pushes, or to undefined if no push is outstanding. */
  async load(): Promise<number | undefined> {
    const row = await this.#engine.platform.store.get(this.#key);
    const read = row && decodeCbor(row, schema, ROW_BYTES_MAX);
    this.#isStored ||= read?.ok === true;
    return read?.ok ? read.value.sinceMs : undefined;
  }

  /** The write need not be awaited: writes are ordered, so the marker is stored no later than any following message. */
  store(): void {
    if (this.#isStored) return;
    this.#isStored = true;
    const sinceMs = Math.floor(this.#engine.session.nowMs());
    this.#engine.writer.putUnawaited(this.#key, encodeCbor({ v: 1, sinceMs }));
  }

  remove(): void {
    if (this.#isStored) this.#engine.writer.putUnawaited(this.#key, undefined);
    this.#isStored = false;
  }
}
