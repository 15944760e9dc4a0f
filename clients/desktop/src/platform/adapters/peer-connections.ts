// Provides WebRTC without a browser, by adapting the native interface of libdatachannel to the engine's interface. The
// library's own RTCPeerConnection is not used, because it does not report the fingerprint of a live connection, which
// the engine has to verify. This file makes no decisions, but rejects input with which the library would crash the
// process.

import type {
  Channel,
  ChannelEvents,
  IcePaths,
  PathMeasurement,
  PeerConnection,
  PeerConnectionEvents,
  PeerConnectionPort,
} from '@rockpool/client-core';
import { isPublicAddress } from '@rockpool/client-core/candidate';
import {
  cleanup,
  type IceServer,
  PeerConnection as Native,
  type RtcConfig,
} from 'node-datachannel';
import { NativeChannel } from './data-channel.ts';
import { type CheckedDescription, checkDescription, isCandidate } from './session-description.ts';
import { StunChoice } from './stun-choice.ts';
import { parseStunUrl } from './stun-url.ts';
import { tryRelay } from './try-relay.ts';
import { LOOPBACK, TurnProxy } from './turn-proxy.ts';
import { parseTurnUrl, type TurnHost } from './turn-url.ts';

/** A connection accepts at most this many ICE candidates from the other side. A browser sends fewer than ten. */
const CANDIDATES_MAX = 128;
const FINGERPRINT_BYTES = 32;
/**
 * After this idle time the library has finished closing the last connection, so stopping the library blocks for only a
 * few milliseconds.
 */
const LIBRARY_IDLE_MS = 5_000;

type State = Parameters<PeerConnectionEvents['onState']>[0];

export interface NativePeers extends PeerConnectionPort {
  /** Closes every connection that is still open. */
  close(): void;
}

export function nativePeers(): NativePeers {
  const open = new Set<NativeConnection>();
  const choice = new StunChoice();
  return {
    prepare: (stun) => choice.probeAll(stun),
    canRelay: (url) => parseTurnUrl(url) !== undefined,
    tryRelay,
    create(paths, events) {
      const chosen = { ...paths, stun: choice.pick(paths.stun) };
      const connection = new NativeConnection(chosen, events, () => {
        open.delete(connection);
        countConnections(-1);
      });
      open.add(connection);
      countConnections(1);
      return connection;
    },
    close() {
      for (const connection of [...open]) connection.close();
    },
  };
}

/** This state is global, because the native library is shared by the whole process. */
const library = { connections: 0, stopTimer: undefined as NodeJS.Timeout | undefined };

/**
 * Stops the library while no connection uses it, because the library's SCTP timer wakes 100 times a second. The next
 * connection starts the library again.
 */
function countConnections(change: 1 | -1): void {
  library.connections += change;
  clearTimeout(library.stopTimer);
  if (library.connections > 0) return;
  library.stopTimer = setTimeout(() => {
    try {
      cleanup();
    } catch {
      // The library did not stop in time, which is harmless, because the library still works.
    }
  }, LIBRARY_IDLE_MS).unref();
}

class NativeConnection implements PeerConnection {
  readonly #native: Native;
  readonly #events: PeerConnectionEvents;
  readonly #onClosed: () => void;
  /** If this device hides its address, these proxies are the only way to the TURN servers. Otherwise the list is empty. */
  readonly #proxies: readonly TurnProxy[];
  /** This list prevents garbage collection of the native handles, which would close the channels. */
  readonly #channels: NativeChannel[] = [];
  #closed = false;
  /** True once both sides have exchanged descriptions. Further channels then need no new negotiation. */
  #negotiated = false;
  #remote: CheckedDescription | undefined;
  #candidates = 0;
  /**
   * Buffers this side's candidates while they must not be sent (see #sendCandidate). The field is undefined once
   * candidates may be sent.
   */
  #unsent: (readonly [candidate: string, mid: string])[] | undefined = [];

  constructor(paths: IcePaths, events: PeerConnectionEvents, onClosed: () => void) {
    this.#events = events;
    this.#onClosed = onClosed;
    this.#proxies = paths.relayOnly ? turnHosts(paths).map(proxyTo) : [];
    this.#native = new Native('', {
      ...iceConfig(paths, this.#proxies),
      disableAutoNegotiation: true,
    });
    this.#native.onLocalCandidate((candidate, mid) => {
      this.#sendCandidate(candidate.replace(/^a=/, ''), mid);
    });
    this.#native.onGatheringStateChange((state) => {
      if (state === 'complete') this.#sendCandidate('', '');
    });
    this.#native.onStateChange((state) => {
      if (!this.#closed) events.onState(state as State);
    });
    this.#native.onDataChannel((channel) => {
      const received = new NativeChannel(channel);
      if (this.#closed) return;
      this.#channels.push(received);
      events.onChannel(received, (channelEvents) => received.listen(channelEvents));
    });
  }

  get signalingState(): PeerConnection['signalingState'] {
    if (this.#closed) return 'closed';
    const state = this.#native.signalingState();
    // Provisional answers are never used, so the two pranswer states cannot occur.
    return state === 'have-local-pranswer' || state === 'have-remote-pranswer' ? 'stable' : state;
  }

  async setLocalDescription(): Promise<{ type: 'offer' | 'answer'; sdp: string }> {
    const { signalingState } = this;
    // In any other state the library crashes the process.
    if (signalingState !== 'stable' && signalingState !== 'have-remote-offer') {
      throw new Error(`no session description can be created in signaling state ${signalingState}`);
    }
    const type = signalingState === 'stable' ? 'offer' : 'answer';
    this.#native.setLocalDescription(type);
    const description = this.#native.localDescription();
    if (description?.type !== type)
      throw new Error('libdatachannel created no session description');
    if (type === 'answer') this.#negotiated = true;
    const sdp = type === 'offer' ? withoutCandidates(description.sdp) : description.sdp;
    return { type, sdp };
  }

  async setRemoteDescription(type: 'offer' | 'answer', sdp: string): Promise<void> {
    const hasOpenOffer = this.signalingState === 'have-local-offer';
    const isExpected = hasOpenOffer || (type === 'offer' && this.signalingState === 'stable');
    if (!isExpected)
      throw new Error(`unexpected ${type} in signaling state ${this.signalingState}`);
    const checked = checkDescription(type, sdp);
    if (checked === undefined) throw new Error('the SDP does not describe a data channel');
    // An ICE restart is refused, because the library would keep using the old ICE credentials, and the connection would
    // fail.
    if (this.#negotiated && this.#remote !== undefined && !isSamePath(checked, this.#remote)) {
      throw new Error('the other side restarts ICE, which libdatachannel does not support');
    }
    if (type === 'offer' && hasOpenOffer) this.#native.setLocalDescription('rollback');
    this.#native.setRemoteDescription(sdp, type);
    this.#remote = checked;
    if (type === 'answer') this.#negotiated = true;
    const unsent = this.#unsent ?? [];
    this.#unsent = undefined;
    for (const [candidate, mid] of unsent) this.#sendCandidate(candidate, mid);
  }

  async addCandidate(candidate: string, mid: string): Promise<void> {
    if (this.#closed || candidate === '') return;
    if (!isCandidate(candidate)) throw new Error('the ICE candidate is invalid');
    if (this.#remote === undefined)
      throw new Error('an ICE candidate came before the session description');
    this.#candidates += 1;
    if (this.#candidates > CANDIDATES_MAX)
      throw new Error('the other side sent too many ICE candidates');
    this.#native.addRemoteCandidate(candidate, mid);
  }

  createChannel(label: string, events: ChannelEvents, sent?: 'once' | 'agreed'): Channel {
    if (this.#closed) throw new Error('the connection is closed');
    const delivery = sent === 'once' ? { unordered: true, maxRetransmits: 0 } : {};
    const options = sent === 'agreed' ? { negotiated: true, id: 0 } : delivery;
    const channel = new NativeChannel(this.#native.createDataChannel(label, options));
    this.#channels.push(channel);
    channel.listen(events);
    this.#requestNegotiation();
    return channel;
  }

  takePaths(): boolean {
    return false;
  }

  /** libdatachannel does not support ICE restarts. The connection closes instead, and the engine creates a new connection. */
  restartIce(): void {
    setImmediate(() => {
      if (this.#closed) return;
      this.close();
      this.#events.onState('closed');
    });
  }

  remoteFingerprint(): Uint8Array {
    // Before the state is 'connected', calling the library's remoteFingerprint() would keep the channels from opening.
    if (this.#closed || this.#native.state() !== 'connected') return new Uint8Array(0);
    const { algorithm, value } = this.#native.remoteFingerprint();
    const bytes = new Uint8Array(Buffer.from(value.replaceAll(':', ''), 'hex'));
    const isKnown = algorithm === 'sha-256' && bytes.length === FINGERPRINT_BYTES;
    return isKnown ? bytes : new Uint8Array(0);
  }

  async stats(): Promise<PathMeasurement> {
    if (this.#closed) return {};
    const pair = this.#native.getSelectedCandidatePair();
    const roundTripMs = this.#native.rtt();
    const measured = {
      bytesSent: this.#native.bytesSent(),
      bytesReceived: this.#native.bytesReceived(),
      ...(roundTripMs < 0 ? {} : { roundTripMs }),
    };
    if (pair === null) return measured;
    const [own, other] = [kindOf(pair.local.type), kindOf(pair.remote.type)];
    const relayed = own === 'relay' || other === 'relay';
    const ipv6 = pair.local.address.includes(':');
    const isOtherPrivate = !isPublicAddress(pair.remote.address);
    return { ...measured, relayed, own, other, ipv6, isOtherPrivate };
  }

  remoteAddress(): string | undefined {
    return this.#closed ? undefined : this.#native.getSelectedCandidatePair()?.remote.address;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const channel of this.#channels.splice(0)) channel.end();
    this.#native.close();
    for (const proxy of this.#proxies) proxy.close();
    this.#onClosed();
  }

  /**
   * Sends a candidate, but not before the other side's description is set. While the library processes an answer, it
   * connects before it knows the expected fingerprint, and would then refuse a peer that had already received a
   * candidate.
   */
  #sendCandidate(candidate: string, mid: string): void {
    if (this.#closed) return;
    if (this.#unsent === undefined) this.#events.onCandidate(candidate, mid);
    else this.#unsent.push([candidate, mid]);
  }

  /** As in browsers, negotiation is requested in a later event loop turn, and only if it is still needed then. */
  #requestNegotiation(): void {
    setImmediate(() => {
      if (this.#negotiated || this.signalingState !== 'stable') return;
      this.#events.onNegotiationNeeded();
    });
  }
}

/** Parses the URL here, because the library throws on URLs with an IPv6 address. */
function stunServer(url: string): IceServer[] {
  const server = parseStunUrl(url);
  return server === undefined ? [] : [{ hostname: server.host, port: server.port }];
}

function turnHosts({ turn }: IcePaths): readonly TurnHost[] {
  return (turn?.urls ?? []).flatMap((url) => parseTurnUrl(url) ?? []);
}

function proxyTo({ hostname, port }: TurnHost): TurnProxy {
  return new TurnProxy(hostname, port);
}

function iceConfig(paths: IcePaths, proxies: readonly TurnProxy[]): RtcConfig {
  const { username = '', credential: password = '' } = paths.turn ?? {};
  const relay = (host: TurnHost): IceServer => {
    return { ...host, username, password, relayType: 'TurnUdp' };
  };
  if (paths.relayOnly) {
    const iceServers = proxies.map(({ port }) => relay({ hostname: LOOPBACK, port }));
    return { iceServers, bindAddress: LOOPBACK, iceTransportPolicy: 'relay' };
  }
  const stun = paths.stun.flatMap((url) => stunServer(url));
  return { iceServers: [...stun, ...turnHosts(paths).map(relay)] };
}

function kindOf(type: string): 'host' | 'srflx' | 'prflx' | 'relay' {
  return type === 'host' || type === 'srflx' || type === 'prflx' ? type : 'relay';
}

function withoutCandidates(sdp: string): string {
  return sdp.replaceAll(/^a=(candidate:.*|end-of-candidates)\r\n/gm, '');
}

function isSamePath(a: CheckedDescription, b: CheckedDescription): boolean {
  return a.ufrag === b.ufrag && a.pwd === b.pwd;
}
