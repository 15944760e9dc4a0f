// /notify of the fake cluster: it opens what devices have sealed, and keeps what would go to push services.

import { webcrypto } from 'node:crypto';
import { type Bytes, decodeCbor, encodeCbor, toHex } from '@rockpool/protocol';
import {
  decodePushPart,
  NOTIFY_REQUEST_BYTES_MAX,
  notifyRequestSchema,
  type PushAddress,
  type PushRules,
  pushAddressSchema,
  pushEncryptionInfo,
  pushRulesSchema,
} from '@rockpool/protocol/push';
import { MemoryKeys } from '../src/base/memory/memory-keys.ts';
import { createDeviceKeys } from '../src/base/webcrypto/device-keys.ts';
import type { Subtle } from '../src/base/webcrypto/subtle.ts';
import type { VirtualTime } from './virtual-time.ts';

export class FakeNotify {
  readonly pushes: (PushAddress & { readonly rules: PushRules; readonly body: Bytes })[] = [];
  /** Endpoints that their push service has ended. */
  readonly gone = new Set<string>();
  /** The only node that has learnt of those. Without it, all have. */
  goneKnownBy: string | undefined;
  /** While it is `mute`, a node acts on requests, but its answers are lost. */
  state: 'on' | 'off' | 'failing' | 'mute' = 'on';
  /** Pushes take this long to reach a node. */
  roundTripMs = 0;
  /** Name of the key in use. */
  keyName = 'first';
  /** A test with cheap cryptography sets its own. */
  keys = createDeviceKeys(webcrypto.subtle as unknown as Subtle, new MemoryKeys());
  /** Cancels each held push. */
  readonly #held = new Map<string, () => void>();
  /** By pool and device. */
  readonly #awaitingJoin = new Map<string, () => void>();
  readonly #time: VirtualTime;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  /** Sends the pushes that wait for a join to this pool (hex). */
  onJoined(pool: string): void {
    for (const [key, send] of this.#awaitingJoin) if (key.startsWith(pool)) send();
  }

  async answer(body: Bytes | undefined, path = ''): Promise<Bytes | undefined> {
    if (this.state === 'failing') return undefined;
    if (body !== undefined) {
      const answer = await this.#forward(body, path);
      return this.state === 'mute' ? undefined : encodeCbor({ v: 1, ...answer });
    }
    if (this.state === 'off') return encodeCbor({ v: 1 });
    const keys = (await this.keys.load(this.keyName)) ?? (await this.keys.create(this.keyName));
    return encodeCbor({ v: 1, vapid: keys.sign, seal: keys.ecdh, holder: '1' });
  }

  async #forward(bytes: Bytes, path: string): Promise<object> {
    const request = decodeCbor(bytes, notifyRequestSchema, NOTIFY_REQUEST_BYTES_MAX);
    if (!request.ok) throw new Error(request.detail);
    const { pool, device, pushes, cancels, endpoint = '' } = request.value;
    const keyOf = (to: Bytes) => [pool[1], device, to].map(toHex).join();
    for (const to of cancels ?? []) this.#held.get(keyOf(to))?.();
    const gone: number[] = [];
    for (const [place, push] of pushes.entries()) {
      const open = async (part: 'address' | 'rules', owner: Bytes) =>
        (await this.keys.open(
          this.keyName,
          push[part],
          pushEncryptionInfo(part, pool[1], owner),
        )) ?? new Uint8Array(0);
      const address = decodePushPart(await open('address', push.device), pushAddressSchema);
      const rules = decodePushPart(await open('rules', push.user[1]), pushRulesSchema);
      const send = () => {
        if (address.ok && rules.ok)
          this.pushes.push({ ...address.value, rules: rules.value, body: push.body });
      };
      const key = keyOf(push.device);
      this.#held.get(key)?.();
      if (push.until && !push.holdMs) this.#awaitingJoin.delete(key);
      else if (push.until) this.#awaitingJoin.set(key, send);
      else if (push.holdMs) this.#held.set(key, this.#time.after(push.holdMs, send));
      else send();
      if (!address.ok || !rules.ok || this.gone.has(address.value.endpoint)) gone.push(place);
    }
    const knows = this.goneKnownBy === undefined || path.startsWith(`/n/${this.goneKnownBy}/`);
    return { gone, ...(knows && this.gone.has(endpoint) && { hasEnded: 1 }) };
  }
}
