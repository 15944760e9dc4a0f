// Manages the call of one pool: its participants, and the signals between this device and the other callers.

import { type Bytes, encodeCbor, equalBytes, toHex, utf8 } from '@rockpool/protocol';
import { CALL_DEVICES_MAX, SIGNAL_BODY_BYTES_MAX } from '@rockpool/protocol/limits';
import {
  type AnnouncedCaller,
  type CallFrame,
  readCaller,
  readCallFrame,
} from '@rockpool/protocol/live';
import type { IcePaths } from '../../base/ports.ts';
import { type ActionResult, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { MinuteLimit } from '../../net/mesh/minute-limit.ts';
import { relayCandidateOnly, withoutOwnAddresses } from '../../net/paths/hidden-address.ts';
import { notify } from '../../pool/live/notify.ts';
import type { LivePeer, Topic, TopicDeps } from '../../pool/live/topic.ts';
import type { PoolWithPeers } from '../../pool/open-pool.ts';
import type { Call, CallEvents, Caller, CallMedia, CallSignal, calls } from './api.ts';
import { failed } from './api.ts';
import {
  CALL_ALONE_IN_CHAT_MS,
  CALL_ALONE_MS,
  CALL_BEAT_MS,
  CALL_RACE_MS,
  CALL_SIGNALS_PER_MINUTE_MAX,
  CALL_STATE_MS,
} from './limits.ts';
import { SilentCallers } from './silences.ts';

interface CallDeps extends TopicDeps {
  paths(): IcePaths | undefined;
  hidesAddress(): boolean;
  isChat(): boolean;
}

type CallEnding = Omit<Parameters<CallEvents['onState']>[0], 'others'>;

interface OwnParticipation {
  announced: AnnouncedCaller;
  hidesAddress: boolean;
  readonly events: CallEvents;
  cancelState?: () => void;
  cancelBeat?: () => void;
  /** Cancels the timer that makes this device leave a call in which it is alone. */
  cancelAlone?: (() => void) | undefined;
  hasMet?: boolean;
  /** The flag is true if the call was answered before the two devices were connected. */
  wasAnswered?: boolean;
}

export function start({ paths }: FeatureContext): DevicePluginOf<typeof calls, PoolWithPeers> {
  const addresses = { paths: () => paths.current(), hidesAddress: () => paths.hidesAddress };
  return {
    pool: (openPool) => {
      const more = { ...addresses, isChat: () => openPool.authors.chatPeople !== undefined };
      const call = openPool.topics.add('call', (deps) => new PoolCall({ ...deps, ...more }));
      openPool.events.on('published', ({ ownCall, awaitedInCall }) => {
        if (ownCall?.state === 'declined') call.onPartnerEnded();
        if (awaitedInCall) call.onAwaiting();
      });
      return {
        view: () => (call.view().length > 0 ? { callers: call.view() } : {}),
        isBusy: () => call.isJoined,
        actions: { joinCall: (media, events) => call.join(media, events) },
      };
    },
  };
}

class PoolCall implements Topic {
  readonly #deps: CallDeps;
  readonly #limit: MinuteLimit;
  /** For each device, the map has the call session that the device last said it had left. */
  readonly #leftSessions = new Map<string, Bytes>();
  readonly #silences: SilentCallers;
  /** Sorted: callers that this device is talking to, then the rest in order of joining, then any without heartbeat. */
  #others: readonly (readonly [device: string, AnnouncedCaller])[] = [];
  #own: OwnParticipation | undefined;
  #view: readonly Caller[] = [];

  constructor(deps: CallDeps) {
    this.#deps = deps;
    this.#limit = new MinuteLimit(deps.clock, CALL_SIGNALS_PER_MINUTE_MAX);
    this.#silences = new SilentCallers(deps.clock, () => this.#update());
  }

  get isJoined(): boolean {
    return this.#own !== undefined;
  }

  view(): readonly Caller[] {
    return this.#view;
  }

  /** [CALL-1] Any member may join a call that is not full, but only those who may write in the pool can start one. */
  join(media: CallMedia, events: CallEvents): ActionResult<Call> {
    const { mayWrite, self, random, serverMs, paths, hidesAddress } = this.#deps;
    const present = this.#others.filter(([device]) => !this.#silences.has(device));
    if (present.length >= CALL_DEVICES_MAX) return failed('CALL_FULL');
    if (present.length === 0 && !mayWrite(self)) return failed(this.#deps.whyUnwritable());
    if (this.#own !== undefined) this.#leave(this.#own);
    const announced = { session: random.bytes(16), since: Math.floor(serverMs()), ...flags(media) };
    const own: OwnParticipation = {
      announced: { ...announced, beat: 0 },
      events,
      hidesAddress: hidesAddress(),
    };
    this.#own = own;
    this.#beat(own, 0);
    return succeeded({
      setMedia: (next) => this.#announce(own, flags(next)),
      signal: (connectionId, signal) => this.#signal(own, connectionId, signal),
      paths: async () => paths(),
      leave: (options) => this.#leave(own, { end: 'left' }, options?.isAway !== true),
    });
  }

  stop(): void {
    if (this.#own !== undefined) this.#leave(this.#own);
    this.#silences.stop();
  }

  /**
   * [CALL-5] Called when the other person has hung up or declined. This device stays if that person is still in the
   * call with another device.
   */
  onPartnerEnded(): void {
    if (this.#own !== undefined && this.#deps.isChat() && this.#activePartners().length === 0)
      this.#leave(this.#own, { end: 'left', reason: 'over' }, true);
  }

  /** [RING-6] Restarts the timeout, so that a call that is answered late still gets the full time to connect. */
  onAwaiting(): void {
    const own = this.#own;
    if (own === undefined || own.wasAnswered) return;
    own.wasAnswered = true;
    own.cancelAlone?.();
    own.cancelAlone = undefined;
    this.#watchAlone(own);
  }

  wanted(): readonly string[] {
    return this.#partners().map(([device]) => device);
  }

  onAnnounced(): void {
    this.#update();
  }

  onMembersChanged(): void {
    this.#update();
  }

  /** [CALL-2] The sender can be trusted to be `peer.device`, because the control channel has authenticated it. */
  onFrame(peer: LivePeer, body: Bytes): void {
    const read = readCallFrame(body);
    if (!read.ok || !this.#limit.allows(peer.device)) return;
    const [frame, own] = [read.value, this.#own];
    if (frame.type === 'left') {
      const isCurrent = this.#activePartners().some(
        ([device, { session }]) => device === peer.device && equalBytes(session, frame.from),
      );
      this.#leftSessions.set(peer.device, frame.from);
      this.#update();
      if (isCurrent && !frame.away) this.onPartnerEnded();
      return;
    }
    const [, other] = this.#partners().find(([device]) => device === peer.device) ?? [];
    if (!own || !other || !equalBytes(frame.to, own.announced.session)) return;
    if (!equalBytes(frame.from, other.session)) return;
    const signal = {
      kind: frame.kind,
      round: frame.round,
      text: new TextDecoder().decode(frame.text),
    };
    this.#notify(own, () => own.events.onSignal(connectionIdOf(own, peer.device, other), signal));
  }

  /** [CALL-3] Sends a signal to another caller. If this device hides its address, only relay candidates are sent. */
  #signal(own: OwnParticipation, connectionId: string, { kind, round, text }: CallSignal): void {
    const [device = '', other] =
      this.#partners().find((it) => connectionIdOf(own, ...it) === connectionId) ?? [];
    const peer = this.#deps.peers.get(device);
    if (own !== this.#own || other === undefined || peer === undefined) return;
    const hide = kind === 'candidate' ? relayCandidateOnly : withoutOwnAddresses;
    const shown = this.#deps.hidesAddress() ? hide(text) : text;
    if (shown === undefined || shown.length > SIGNAL_BODY_BYTES_MAX) return;
    const ends = { from: own.announced.session, to: other.session };
    this.#send(peer, { type: 'signal', ...ends, kind, round, text: utf8(shown) });
  }

  #partners(): readonly (readonly [device: string, AnnouncedCaller])[] {
    return this.#own === undefined ? [] : this.#others.slice(0, CALL_DEVICES_MAX - 1);
  }

  /**
   * Returns the callers that keep this device from being alone. In a private chat, the person's own devices do not
   * count. A caller whose heartbeat has stopped does count, because its sound may still arrive.
   */
  #activePartners(): readonly (readonly [device: string, AnnouncedCaller])[] {
    const { isChat, self } = this.#deps;
    const isOwn = (device: string) => this.#userOf(device) === this.#userOf(self);
    return this.#partners().filter(([device]) => !(isChat() && isOwn(device)));
  }

  /** [CALL-5] Leaves the call once this device has been alone in it for too long. */
  #watchAlone(own: OwnParticipation): void {
    const { clock, isChat } = this.#deps;
    if (this.#activePartners().length > 0) {
      own.cancelAlone?.();
      own.cancelAlone = undefined;
      own.hasMet = true;
      return;
    }
    const unmet = own.wasAnswered ? 'unconnected' : isChat() ? 'over' : 'alone';
    const reason = own.hasMet ? 'alone' : unmet;
    own.cancelAlone ??= clock.after(isChat() ? CALL_ALONE_IN_CHAT_MS : CALL_ALONE_MS, () =>
      this.#leave(own, { end: 'left', reason }, true),
    );
  }

  /** [CALL-4] Announces a rising heartbeat counter, so that the other callers know that this device is still there. */
  #beat(own: OwnParticipation, beat: number): void {
    own.cancelBeat = this.#deps.clock.after(CALL_BEAT_MS, () => this.#beat(own, beat + 1));
    this.#announce(own, { beat });
  }

  #announce(own: OwnParticipation, change: Partial<AnnouncedCaller>): void {
    if (own !== this.#own) return;
    own.announced = { ...own.announced, ...change };
    this.#deps.announce(encodeCbor(own.announced));
    this.#update();
  }

  #leave(own: OwnParticipation, end: CallEnding = { end: 'left' }, hasHungUp = false): void {
    if (own !== this.#own) return;
    const left: CallFrame = {
      type: 'left',
      from: own.announced.session,
      ...(!hasHungUp && { away: 1 }),
    };
    for (const [device] of this.#partners()) {
      const peer = this.#deps.peers.get(device);
      if (peer !== undefined) this.#send(peer, left);
    }
    this.#own = undefined;
    own.cancelState?.();
    own.cancelBeat?.();
    own.cancelAlone?.();
    this.#deps.announce();
    this.#notify(own, () => own.events.onState({ others: [], ...end }));
    this.#deps.onWantedChanged();
    this.#update();
  }

  #update(): void {
    const { announced, self, changed, isBlocked } = this.#deps;
    const own = this.#own;
    const all = [...announced()].flatMap(([device, body]) => {
      const read = readCaller(body);
      const left = this.#leftSessions.get(device);
      const isIn = read.ok && !(left && equalBytes(left, read.value.session));
      return isIn ? [[device, read.value] as const] : [];
    });
    this.#silences.follow(all);
    if (own !== undefined) all.push([self, own.announced]);
    all.sort(([a, first], [b, second]) => first.since - second.since || (a < b ? -1 : 1));
    // Callers that this device is already talking to stay first. Otherwise a newcomer could push one of them out of the
    // call by claiming an early time of joining.
    const partners = new Set(this.#partners().map(([device]) => device));
    const rank = (device: string) =>
      this.#silences.has(device) ? 2 : Number(!partners.has(device));
    this.#others = all.filter(([device]) => device !== self).sort(([a], [b]) => rank(a) - rank(b));
    const present = all.filter(([device]) => !this.#silences.has(device));
    // Blocked people in a call are shown, so that nobody talks without knowing that they are listening. A call with
    // only blocked people is hidden.
    const shown = present.every(([device]) => isBlocked(device)) ? [] : present;
    const view = shown.slice(0, CALL_DEVICES_MAX).map((it) => this.#callerOf(...it));
    if (JSON.stringify(view) !== JSON.stringify(this.#view)) {
      this.#view = view;
      changed();
    }
    if (own === undefined) return;
    const isNew = Math.abs(this.#deps.serverMs() - own.announced.since) < CALL_RACE_MS;
    const place = present.findIndex(([device]) => device === self);
    if (isNew && place >= CALL_DEVICES_MAX) this.#leave(own, { end: 'full' });
    else {
      this.#watchAlone(own);
      this.#deps.onWantedChanged();
      this.#reportState(own);
    }
  }

  #reportState(own: OwnParticipation): void {
    const { clock, self, random, hidesAddress } = this.#deps;
    own.cancelState?.();
    own.cancelState = clock.after(CALL_STATE_MS, () => this.#reportState(own));
    // When the setting for hiding the address changes, a new session replaces the connections that were made under the
    // old setting.
    if (own.hidesAddress !== hidesAddress()) {
      own.hidesAddress = hidesAddress();
      this.#announce(own, { session: random.bytes(16) });
      return;
    }
    const others = this.#partners().map(([device, other]) => ({
      ...this.#callerOf(device, other),
      link: connectionIdOf(own, device, other),
      isOffering: self > device,
      isSilent: this.#silences.has(device),
    }));
    const joins = [own.announced, ...this.#partners().map(([, it]) => it)].map((it) => it.since);
    const [, secondMs] = joins.sort((a, b) => a - b);
    const lasted = secondMs !== undefined && {
      lastedMs: Math.max(0, this.#deps.serverMs() - secondMs),
    };
    this.#notify(own, () => own.events.onState({ others, ...lasted }));
  }

  #callerOf(deviceId: string, { microphone, camera, screen }: AnnouncedCaller): Caller {
    const media = { hasMicrophone: !!microphone, hasCamera: !!camera, hasScreen: !!screen };
    return { deviceId, userId: this.#userOf(deviceId), ...media };
  }

  #userOf(device: string): string {
    const user = this.#deps.device(device)?.user[1];
    return user ? toHex(user) : '';
  }

  #notify(own: OwnParticipation, call: () => unknown): void {
    notify(call, () => this.#leave(own));
  }

  #send(peer: LivePeer, frame: CallFrame): void {
    this.#deps.send(peer, frame);
  }
}

function flags({ hasMicrophone, hasCamera, hasScreen }: CallMedia) {
  const flag = (isOn: boolean) => (isOn ? (1 as const) : (0 as const));
  return { microphone: flag(hasMicrophone), camera: flag(hasCamera), screen: flag(hasScreen) };
}

function connectionIdOf(own: OwnParticipation, device: string, other: AnnouncedCaller): string {
  return `${device}/${toHex(other.session)}/${toHex(own.announced.session)}`;
}
