// Makes this device's requests to /notify (docs/internals/protocol/push.md).

import { type Bytes, decodeKnownFields, encodeCbor, type Ref } from '@rockpool/protocol';
import {
  NOTIFY_PATH,
  type NotifyRequest,
  notifyAnswerSchema,
  notifyKeysSchema,
  notifySignInput,
} from '@rockpool/protocol/push';
import type { FeatureContext } from '../../engine/context.ts';
import { NOTIFY_ANSWER_BYTES_MAX } from './limits.ts';

/** All fields are omitted if these servers send no pushes. */
export interface ServerKeys {
  readonly vapid?: Bytes;
  readonly seal?: Bytes;
  /** The holder is the name of the node that buffers this device's delayed pushes. */
  readonly holder?: string;
}

export class NotifyClient {
  readonly #engine: FeatureContext;
  /** The cached keys are requested again on each new connection, and after a failure. */
  #keys: { readonly hello: unknown; readonly keys: Promise<ServerKeys | undefined> } | undefined;

  constructor(engine: FeatureContext) {
    this.#engine = engine;
  }

  /** Resolves to undefined if no node answers. */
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
    const keys = answer && decodeKnownFields(answer, notifyKeysSchema, NOTIFY_ANSWER_BYTES_MAX);
    if (keys?.ok) return keys.value;
    this.#keys = undefined;
    return undefined;
  }

  /**
   * Resolves to the indexes of the pushes whose address no longer exists, or to undefined if no node has accepted the
   * request.
   */
  async post(
    pool: Ref,
    content: Pick<NotifyRequest, 'pushes' | 'cancels'>,
    { holder }: ServerKeys,
  ): Promise<readonly number[] | undefined> {
    const body = await this.#signed(pool, content);
    if (body === undefined) return undefined;
    // Only the node that buffers a push can replace it, so that node is tried first. Any node is tried next, because
    // the holder may have stopped, or the reverse proxy may not route by node.
    for (const node of holder ? [holder, undefined] : [undefined]) {
      const answer = await this.#postTo(node, body);
      if (answer !== undefined) return answer.gone;
      this.#keys = undefined;
    }
    return undefined;
  }

  /** [PUSH-18] Asks every node, because a push service reports a dead endpoint only to the node that pushed to it. */
  async hasEnded(endpoint: string): Promise<boolean> {
    const { pools, session } = this.#engine;
    const pool = [...pools.values()].find((it) => it.isMember);
    const body = pool && (await this.#signed(pool.ref, { pushes: [], endpoint }));
    if (body === undefined) return false;
    const names = session.hello?.nodes.flatMap(({ name, up }) => (up ? name : [])) ?? [];
    const answers = await Promise.all(names.map((name) => this.#postTo(name, body)));
    return answers.some((answer) => answer?.hasEnded === 1);
  }

  async #signed(
    pool: Ref,
    content: Pick<NotifyRequest, 'pushes' | 'cancels' | 'endpoint'>,
  ): Promise<Bytes | undefined> {
    const account = this.#engine.account();
    if (account === undefined) return undefined;
    const { realm, user, device } = account;
    const time = Math.floor(this.#engine.session.nowMs());
    const request = { v: 1, pool, user, device, time, ...content } as const;
    const sig = await this.#engine.sign(notifySignInput(realm, request));
    return encodeCbor({ ...request, sig });
  }

  async #postTo(node: string | undefined, body: Bytes) {
    const prefix = node === undefined ? '' : `/n/${encodeURIComponent(node)}`;
    const bytes = await this.#engine.platform.sockets.request?.(prefix + NOTIFY_PATH, body);
    const answer = bytes && decodeKnownFields(bytes, notifyAnswerSchema, NOTIFY_ANSWER_BYTES_MAX);
    return answer?.ok ? answer.value : undefined;
  }
}
