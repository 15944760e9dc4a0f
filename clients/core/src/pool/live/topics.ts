// Passes the live frames and announcements of one pool to their topics.

import { type ChannelFrame, encodeCbor } from '@rockpool/protocol';
import { Announcements } from './announcements.ts';
import type { LiveDeps, LivePeer, Topic, TopicDeps } from './topic.ts';

export class Topics {
  readonly #deps: LiveDeps;
  readonly #peers = new Map<string, LivePeer>();
  readonly #topics = new Map<string, Topic>();
  readonly #announcements: Announcements;

  constructor(deps: LiveDeps) {
    this.#deps = deps;
    this.#announcements = new Announcements(deps, this.#peers, (topic, device) =>
      this.#topics.get(topic)?.onAnnounced(device),
    );
  }

  add<T extends Topic>(topic: string, create: (deps: TopicDeps) => T): T {
    const created = create({
      ...this.#deps,
      peers: this.#peers,
      send: (peer, frame) => peer.send({ type: 'live', topic, body: encodeCbor(frame) }),
      announce: (body, options) => this.#announcements.announce(topic, body, options),
      announced: () => this.#announcements.of(topic),
    });
    this.#topics.set(topic, created);
    return created;
  }

  stop(): void {
    for (const topic of this.#topics.values()) topic.stop();
  }

  /** Returns the topics in which any device has a current announcement. */
  announced(): readonly string[] {
    return this.#announcements.topics();
  }

  wanted(): readonly string[] {
    return [...this.#topics.values()].flatMap((topic) => topic.wanted());
  }

  /** Must be called when members, roles, rules or blocked people have changed. */
  onMembersChanged(): void {
    const isMember = this.#deps.device(this.#deps.self) !== undefined;
    for (const topic of this.#topics.values()) {
      if (!isMember) topic.stop();
      topic.onMembersChanged?.();
    }
  }

  addPeer(peer: LivePeer): void {
    const before = this.#peers.get(peer.device);
    if (before !== undefined) this.removePeer(before);
    this.#peers.set(peer.device, peer);
    this.#announcements.onPeer(peer);
    for (const topic of this.#topics.values()) topic.onPeer?.(peer);
  }

  removePeer(peer: LivePeer): void {
    if (this.#peers.get(peer.device) !== peer) return;
    this.#peers.delete(peer.device);
    for (const topic of this.#topics.values()) topic.onPeerClosed?.(peer);
  }

  /** Returns false if the frame is neither a live frame nor an announcement. */
  onFrame(peer: LivePeer, frame: ChannelFrame): boolean {
    if (frame.type !== 'live' && frame.type !== 'announcement') return false;
    if (this.#peers.get(peer.device) !== peer) return true;
    if (frame.type === 'live') this.#topics.get(frame.topic)?.onFrame(peer, frame.body);
    else
      void this.#announcements
        .onFrame(peer, frame)
        .catch(this.#deps.log.warning('An announcement was not read.'));
    return true;
  }
}
