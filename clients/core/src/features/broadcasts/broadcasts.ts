// Manages the broadcasts of one pool: those that are announced, this device's own, and those to which this device
// listens.

import { type Bytes, concatBytes, encodeCbor, fromHex, toHex } from '@rockpool/protocol';
import {
  type AnnouncedBroadcast,
  readBroadcast,
  readBroadcastFrame,
} from '@rockpool/protocol/live';
import { type ActionResult, succeeded } from '../../base/result.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { LivePeer, Topic, TopicDeps } from '../../pool/live/topic.ts';
import type { PoolWithPeers } from '../../pool/open-pool.ts';
import type {
  Broadcast,
  BroadcastOptions,
  BroadcastView,
  broadcasts,
  ListenerEvents,
  ListeningSession,
} from './api.ts';
import { failed } from './api.ts';
import { Listener } from './listener.ts';
import { BroadcastSource } from './source.ts';

export function start(): DevicePluginOf<typeof broadcasts, PoolWithPeers> {
  return {
    pool: (openPool) => {
      const topic = openPool.topics.add('broadcast', (deps) => new Broadcasts(deps));
      return {
        view: () => (topic.view().length > 0 ? { broadcasts: topic.view() } : {}),
        isBusy: () => topic.isRunning,
        actions: {
          startBroadcast: (options) => topic.start(options),
          listen: (id, events) => topic.listen(id, events),
        },
      };
    },
  };
}

export class Broadcasts implements Topic {
  readonly #deps: TopicDeps;
  /** The map's keys are the ids of the source devices. */
  #announced = new Map<string, AnnouncedBroadcast>();
  /** The map's keys are broadcast ids in hex. */
  readonly #listeners = new Map<string, Listener>();
  #source: BroadcastSource | undefined;
  #view: readonly BroadcastView[] = [];

  constructor(deps: TopicDeps) {
    this.#deps = deps;
  }

  get isRunning(): boolean {
    return this.#source !== undefined || this.#listeners.size > 0;
  }

  view(): readonly BroadcastView[] {
    return this.#view;
  }

  start(options: BroadcastOptions): ActionResult<Broadcast> {
    const deps = this.#deps;
    if (this.#source !== undefined) return failed('BROADCAST_RUNNING');
    if (!deps.mayWrite(deps.self)) return failed(deps.whyUnwritable());
    const broadcast = announcementOf(
      options,
      concatBytes(fromHex(prefixOf(deps.self)) ?? new Uint8Array(0), deps.random.bytes(8)),
    );
    if (broadcast === undefined) return failed('BROADCAST_INVALID');
    const source = new BroadcastSource(
      { ...deps, onChanged: () => this.#update() },
      broadcast,
      options,
    );
    this.#source = source;
    source.start();
    const id = toHex(broadcast.id);
    return succeeded({ id, push: (chunks) => source.push(chunks), end: () => source.end() });
  }

  listen(id: string, events: ListenerEvents): ActionResult<ListeningSession> {
    const shown = this.#view.find((broadcast) => broadcast.id === id && !broadcast.isHere);
    const source = shown?.deviceId ?? '';
    const current = () => {
      const broadcast = this.#announced.get(source);
      return broadcast && toHex(broadcast.id) === id ? broadcast : undefined;
    };
    const broadcast = current();
    if (broadcast === undefined) return failed('BROADCAST_ENDED');
    this.#listeners.get(id)?.stop();
    const onEnded = () => {
      this.#listeners.delete(id);
      this.#deps.onWantedChanged();
    };
    const listener = new Listener({ ...this.#deps, source, current, onEnded }, broadcast, events);
    this.#listeners.set(id, listener);
    this.#deps.onWantedChanged();
    return succeeded({ stop: () => listener.stop(), report: (played) => listener.report(played) });
  }

  stop(): void {
    void this.#source?.end();
    for (const listener of this.#listeners.values()) listener.stop();
  }

  wanted(): readonly string[] {
    return [this.#source, ...this.#listeners.values()].flatMap((end) => end?.wanted ?? []);
  }

  onFrame(peer: LivePeer, body: Bytes): void {
    const read = readBroadcastFrame(body);
    if (!read.ok) return;
    const id = toHex(read.value.id);
    const isOwn = this.#source !== undefined && toHex(this.#source.announced.id) === id;
    (isOwn ? this.#source : this.#listeners.get(id))?.onFrame(peer, read.value);
  }

  onPeer(peer: LivePeer): void {
    for (const listener of this.#listeners.values()) listener.onPeer(peer);
  }

  onPeerClosed(peer: LivePeer): void {
    for (const end of [this.#source, ...this.#listeners.values()]) end?.onPeerClosed(peer);
  }

  onAnnounced(): void {
    this.#update();
  }

  onMembersChanged(): void {
    const { mayWrite, isBlocked, self } = this.#deps;
    if (!mayWrite(self)) void this.#source?.end();
    for (const listener of this.#listeners.values())
      if (!mayWrite(listener.source) || isBlocked(listener.source)) listener.stop();
    this.#update();
  }

  #update(): void {
    const { announced, mayWrite, isBlocked, self, changed } = this.#deps;
    if (this.#source?.isEnded) this.#source = undefined;
    this.#announced = new Map();
    if (this.#source !== undefined) this.#announced.set(self, this.#source.announced);
    for (const [device, body] of announced()) {
      const read = readBroadcast(body);
      if (!read.ok || !mayWrite(device) || isBlocked(device)) continue;
      if (!toHex(read.value.id).startsWith(prefixOf(device))) continue;
      if (read.value.audio || read.value.video) this.#announced.set(device, read.value);
    }
    const view = [...this.#announced].map((entry) => this.#viewOf(...entry));
    if (view.length === this.#view.length && view.every((it, at) => it === this.#view[at])) return;
    this.#view = view;
    changed();
  }

  /** Only the number of listeners changes during a broadcast. */
  #viewOf(deviceId: string, broadcast: AnnouncedBroadcast): BroadcastView {
    const { title, relays, listeners, audio, video } = broadcast;
    const id = toHex(broadcast.id);
    const before = this.#view.find((it) => it.id === id && it.deviceId === deviceId);
    if (before) return before.listeners === listeners ? before : { ...before, listeners };
    const user = this.#deps.device(deviceId)?.user[1];
    return {
      ...{ id, title, deviceId, relays, listeners },
      ...(audio && { audio }),
      ...(video && { video }),
      ...(broadcast.film === 1 && { isFilm: true }),
      userId: user ? toHex(user) : '',
      isHere: deviceId === this.#deps.self,
      isRecorded: broadcast.recorded === 1,
      isClosed: broadcast.closed === 1,
    };
  }
}

/** A broadcast's id begins with a prefix of its source's device id, so that no other device can announce the broadcast. */
const prefixOf = (device: string) => device.slice(0, 16);

/**
 * These patterns match the codec strings of https://www.w3.org/TR/webcodecs-codec-registry/. No browser would play any
 * other codec.
 */
const CODECS = {
  audio: /^(flac|mp3|opus|vorbis|ulaw|alaw|pcm-\w+|mp4a(\.\w+)+)$/,
  video: /^(vp8|(av01|avc1|avc3|hev1|hvc1|vp09)(\.\w+)+)$/,
};

/** Returns undefined if listeners would refuse the announcement, or could not play the broadcast. */
function announcementOf(options: BroadcastOptions, id: Bytes): AnnouncedBroadcast | undefined {
  const { title = '', relays = 'members', audio, video } = options;
  const flags = { recorded: options.isRecorded ? 1 : 0, closed: options.admit ? 1 : 0 };
  const tracks = { ...(audio && { audio }), ...(video && { video }) };
  if (audio && !CODECS.audio.test(audio.codec)) return undefined;
  if (video && !CODECS.video.test(video.codec)) return undefined;
  const film = options.isFilm && { film: 1 };
  const read = readBroadcast(
    encodeCbor({ id, title, relays, ...flags, ...tracks, ...film, listeners: 0, places: [] }),
  );
  return read.ok && (audio || video) ? read.value : undefined;
}
