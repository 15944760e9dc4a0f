// /notify of the fake cluster: it opens what devices have sealed, and keeps what would go to push services.

import { webcrypto } from 'node:crypto';
import { type Bytes, decodeCbor, encodeCbor } from '@rockpool/protocol';
import {
  decodePushPart,
  NOTIFY_REQUEST_BYTES_MAX,
  notifyRequestShape,
  type PushAddress,
  type PushRules,
  pushAddressShape,
  pushRulesShape,
  pushSealInfo,
} from '@rockpool/protocol/push';
import { MemoryKeys } from '../src/base/memory/memory-keys.ts';
import { createDeviceKeys } from '../src/base/webcrypto/device-keys.ts';
import type { Subtle } from '../src/base/webcrypto/subtle.ts';

export class FakeNotify {
  readonly pushes: (PushAddress & { readonly rules: PushRules; readonly body: Bytes })[] = [];
  /** Endpoints that their push service has ended. */
  readonly gone = new Set<string>();
  state: 'on' | 'off' | 'failing' = 'on';
  /** Name of the key in use. */
  keyName = 'first';
  readonly #keys = createDeviceKeys(webcrypto.subtle as unknown as Subtle, new MemoryKeys());

  async answer(body: Bytes | undefined): Promise<Bytes | undefined> {
    if (this.state === 'failing') return undefined;
    if (body !== undefined) return encodeCbor({ v: 1, gone: await this.#forward(body) });
    if (this.state === 'off') return encodeCbor({ v: 1 });
    const keys = (await this.#keys.load(this.keyName)) ?? (await this.#keys.create(this.keyName));
    return encodeCbor({ v: 1, vapid: keys.sign, seal: keys.ecdh });
  }

  async #forward(bytes: Bytes): Promise<readonly number[]> {
    const request = decodeCbor(bytes, notifyRequestShape, NOTIFY_REQUEST_BYTES_MAX);
    if (!request.ok) throw new Error(request.detail);
    const { pool, pushes } = request.value;
    const gone: number[] = [];
    for (const [place, push] of pushes.entries()) {
      const open = async (part: 'address' | 'rules', owner: Bytes) =>
        (await this.#keys.open(this.keyName, push[part], pushSealInfo(part, pool[1], owner))) ??
        new Uint8Array(0);
      const address = decodePushPart(await open('address', push.device), pushAddressShape);
      const rules = decodePushPart(await open('rules', push.user[1]), pushRulesShape);
      if (address.ok && rules.ok)
        this.pushes.push({ ...address.value, rules: rules.value, body: push.body });
      if (!address.ok || !rules.ok || this.gone.has(address.value.endpoint)) gone.push(place);
    }
    return gone;
  }
}
