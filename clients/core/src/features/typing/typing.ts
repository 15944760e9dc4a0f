// Implements the typing indicator: announces that this person is typing, and shows who else in the pool is typing.

import { decodeCbor, encodeCbor, map, oneOf } from '@rockpool/protocol';
import { succeeded } from '../../base/result.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { Topic, TopicDeps } from '../../pool/live/topic.ts';
import type { BasePool, PoolWithPeers } from '../../pool/open-pool.ts';
import type { Id } from '../../view/entries.ts';
import type { typing } from './api.ts';
import { TYPING_IDLE_MS, TYPING_MEMBERS_MAX } from './limits.ts';

const BODY_BYTES_MAX = 16;
const bodySchema = map({ v: oneOf(1) });

export function start(
  { openPools, session }: FeatureContext,
  { values }: SignIn,
): DevicePluginOf<typeof typing, PoolWithPeers> {
  const isShared = () => values.get('privacy', 'typing', oneOf(0, 1)) !== 0;
  const topics = new WeakMap<BasePool, Typing>();
  return {
    actions: {
      setTyping: (poolId, isTyping) => {
        session.endRest();
        const openPool = openPools.get(poolId);
        if (openPool !== undefined) topics.get(openPool)?.set(isTyping);
        if (isTyping) openPool?.events.emit('typing');
      },
      shareTyping: (isOn) => values.set('privacy', 'typing', isOn ? 1 : 0).then(() => succeeded()),
    },
    me: () => (isShared() ? {} : { hidesTyping: true }),
    onValuesChanged: (section) => {
      if (section === 'privacy') for (const openPool of openPools.values()) openPool.changed();
    },
    pool: (openPool) => {
      const isOn = () =>
        isShared() && !openPool.isOwn && openPool.members.all().size <= TYPING_MEMBERS_MAX;
      const topic = openPool.topics.add('typing', (deps) => new Typing(deps, openPool, isOn));
      topics.set(openPool, topic);
      openPool.events.on('sent', () => topic.stop());
      return { view: () => topic.view() };
    },
  };
}

/** [LIVE-3] Announces this person's typing to one pool, and reads the other members' announcements. */
class Typing implements Topic {
  readonly #deps: TopicDeps;
  readonly #openPool: BasePool;
  readonly #isOn: () => boolean;
  #users: readonly Id[] = [];
  /** This field is set while this device announces that its person is typing. */
  #cancelEnd: (() => void) | undefined;

  constructor(deps: TopicDeps, openPool: BasePool, isOn: () => boolean) {
    this.#deps = deps;
    this.#openPool = openPool;
    this.#isOn = isOn;
  }

  set(isTyping: boolean): void {
    const deps = this.#deps;
    if (isTyping && this.#isOn() && deps.mayWrite(deps.self)) {
      this.#cancelEnd?.();
      this.#cancelEnd = deps.clock.after(TYPING_IDLE_MS, () => this.stop());
      deps.announce(encodeCbor({ v: 1 }));
    } else this.stop();
  }

  stop(): void {
    if (this.#cancelEnd === undefined) return;
    this.#cancelEnd();
    this.#cancelEnd = undefined;
    this.#deps.announce();
  }

  view(): { readonly typing?: readonly Id[] } {
    const { announced, mayWrite, isBlocked } = this.#deps;
    const { authors, userId } = this.#openPool;
    const users = [...announced()]
      .filter(([device]) => mayWrite(device) && !isBlocked(device))
      .filter(([, body]) => decodeCbor(body, bodySchema, BODY_BYTES_MAX).ok)
      .flatMap(([device]) => authors.userOf(device) ?? [])
      .filter((user) => user !== userId);
    this.#users = reuseIfEqual(this.#users, [...new Set(users)]);
    return users.length > 0 && this.#isOn() ? { typing: this.#users } : {};
  }

  onAnnounced(): void {
    this.#deps.changed();
  }

  /** The typing topic uses only announcements, so frames are ignored. */
  onFrame(): void {}

  wanted(): readonly string[] {
    return [];
  }
}
