// What a device does at /notify.

import { randomBytes } from 'node:crypto';
import { type Bytes, decodeCbor, encodeCbor, type Ref } from '@rockpool/protocol';
import {
  encodePushPart,
  type NotifyRequest,
  notifyAnswerSchema,
  notifyKeysSchema,
  notifySignInput,
  type Push,
  type PushRules,
  pushEncryptionInfo,
} from '@rockpool/protocol/push';
import type { TestPerson } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import { encrypt } from '../../src/push/seals.ts';

export class NotifyClient {
  readonly url: string;
  readonly #realm: Bytes;
  readonly #pool: Ref;

  constructor(port: number, realm: Bytes, pool: Ref) {
    this.url = `http://127.0.0.1:${port}/notify`;
    this.#realm = realm;
    this.#pool = pool;
  }

  /** Waits until the node has them. */
  async keys() {
    return until('the node has keys', async () => {
      const keys = decodeCbor(await (await fetch(this.url)).bytes(), notifyKeysSchema, 1024);
      return keys.ok && keys.value;
    });
  }

  async pushTo(
    to: TestPerson,
    endpoint: string,
    rules: PushRules = { ignored: [] },
  ): Promise<Push> {
    const point = (await this.keys()).seal!;
    const [pool, device] = [this.#pool[1], to.device.id];
    const address = encodePushPart('address', { endpoint, zone: 'UTC' });
    return {
      user: to.ref,
      device,
      address: await encrypt(point, address, pushEncryptionInfo('address', pool, device)),
      rules: await encrypt(
        point,
        encodePushPart('rules', rules),
        pushEncryptionInfo('rules', pool, to.ref[1]),
      ),
      body: new Uint8Array(randomBytes(2150)),
    };
  }

  /** The places that are gone, `ended` if the request's `endpoint` is, or the code of the refusal. */
  send(from: TestPerson, pushes: readonly Push[], changes: Partial<NotifyRequest> = {}) {
    const sender = { user: from.ref, device: from.device.id };
    const request = {
      v: 1 as const,
      pool: this.#pool,
      ...sender,
      time: Date.now(),
      pushes,
      ...changes,
    };
    const sig = from.device.sign(notifySignInput(this.#realm, request));
    return this.post(encodeCbor({ sig, ...request }));
  }

  async post(body: Bytes, type = 'application/cbor'): Promise<readonly number[] | string> {
    const headers = { 'content-type': type };
    const answer = await fetch(this.url, { method: 'POST', headers, body: new Uint8Array(body) });
    if (!answer.ok) return ((await answer.json()) as { code: string }).code;
    const read = decodeCbor(await answer.bytes(), notifyAnswerSchema, 1024);
    if (!read.ok) return read.code;
    return read.value.hasEnded ? 'ended' : read.value.gone;
  }
}
