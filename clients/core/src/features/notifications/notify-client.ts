// This device's requests to /notify (docs/internals/protocol/push.md).

import { type Bytes, decodeKnownFields, encodeCbor, type Ref } from '@rockpool/protocol';
import {
  NOTIFY_PATH,
  type NotifyRequest,
  notifyAnswerShape,
  notifyKeysShape,
  notifySignInput,
} from '@rockpool/protocol/push';
import type { FeatureContext } from '../../engine/context.ts';
import { NOTIFY_ANSWER_BYTES_MAX } from './limits.ts';

/** Empty if these servers send no pushes. */
export interface ServerKeys {
  readonly vapid?: Bytes;
  readonly seal?: Bytes;
  /** The name of the node that holds this device's pushes. */
  readonly holder?: string;
}

export class NotifyClient {
  readonly #engine: FeatureContext;
  /** They are requested again on each new connection, and after a failure. */
  #keys: { readonly hello: unknown; readonly keys: Promise<ServerKeys | undefined> } | undefined;

  constructor(engine: FeatureContext) {
    this.#engine = engine;
  }

  /** Undefined if no node answers. */
  async serverKeys(): Promise<ServerKeys | undefined> {
    const { session, platform } = this.#engine;
    const { hello } = session;
    if (hello === undefined) return undefined;
    if (platform.sockets.request === undefined) return {};
    if (this.#keys?.hello !== hello) this.#keys = { hello, keys: this.#askKeys() };
    return this.#keys.keys;
  }

  async #askKeys(): Promise<ServerKeys | undefined> {
    const answer = await this.#engine.platform.sockets.request?.(NOTIFY_PATH);
    const keys = answer && decodeKnownFields(answer, notifyKeysShape, NOTIFY_ANSWER_BYTES_MAX);
    if (keys?.ok) return keys.value;
    this.#keys = undefined;
    return undefined;
  }

  /** Resolves with the places of the pushes whose address is gone; undefined if no node has taken the request. */
  async post(
    pool: Ref,
    content: Pick<NotifyRequest, 'pushes' | 'cancels'>,
    { holder }: ServerKeys,
  ): Promise<readonly number[] | undefined> {
    const { platform, session } = this.#engine;
    const account = this.#engine.account();
    if (account === undefined) return undefined;
    const { realm, user, device } = account;
    const time = Math.floor(session.nowMs());
    const request = { v: 1, pool, user, device, time, ...content } as const;
    const sig = await this.#engine.sign(notifySignInput(realm, request));
    const body = encodeCbor({ ...request, sig });
    // Only the node that holds a push can replace it. But it may have stopped, or the proxy may not tell nodes apart.
    for (const prefix of holder ? [`/n/${encodeURIComponent(holder)}`, ''] : ['']) {
      const bytes = await platform.sockets.request?.(prefix + NOTIFY_PATH, body);
      const answer = bytes && decodeKnownFields(bytes, notifyAnswerShape, NOTIFY_ANSWER_BYTES_MAX);
      if (answer?.ok) return answer.value.gone;
      this.#keys = undefined;
    }
    return undefined;
  }
}
