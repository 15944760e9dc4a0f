// One call of `join`: keeps a socket to some node, follows the chains, and has a link to each other peer.

import { backoffMs } from '@rockpool/async/backoff';
import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Bytes, toHex } from '@rockpool/protocol';
import {
  type AppNodeFrame,
  type AppQuery,
  type AppUpdate,
  appPassId,
  appSocketSignInput,
  cardSignInput,
  KNOWN_PEERS_MAX,
  type PeerCard,
  peerIdOf,
  roomHash,
} from '@rockpool/protocol/app';
import type { IcePaths } from '../../core/src/base/ports.ts';
import type { JoinOptions } from './api.ts';
import { extendChains, judge, NO_CHAINS, storedOf, type VerifiedChains } from './chains.ts';
import { type OwnKey, sign } from './keys.ts';
import { NodeSocket } from './node-socket.ts';
import type { Credentials, Platform } from './platform.ts';
import { RoomError, throwLater } from './room-error.ts';
import { type PeerDeps, SignaledPeer } from './signaled-peer.ts';

const RECONNECT_PAUSES = { firstMs: 200, maxMs: 5000 };
/** The front door needs some seconds to notice that a node has died. */
const FIRST_TRIES = 6;
/** How often passes are compared with the clock. */
const REVIEW_MS = 2000;
/** The relay's credentials last twelve hours. */
const SYNC_MS = 3_600_000;

export interface SessionOptions extends JoinOptions {
  readonly platform: Platform;
  readonly server: string;
  readonly credentials: Credentials;
  readonly ecdh: OwnKey;
  readonly emit: PeerDeps['emit'];
}

export class Session {
  readonly id: Bytes;
  readonly peers = new Map<string, SignaledPeer>();
  readonly streams = new Set<MediaStream>();
  /** Settles when the own pass has first been verified, or the session ends. */
  readonly entered: Promise<void>;
  paths: IcePaths = { stun: [], turn: undefined, relayOnly: false };
  isOwner = false;
  isClosed = false;
  readonly #options: SessionOptions;
  readonly #deps: PeerDeps;
  readonly #ticks = setInterval(() => this.#tick(), REVIEW_MS);
  #settle: (error?: RoomError) => void = () => {};
  #chains: VerifiedChains;
  #socket: NodeSocket;
  #hasEntered = false;
  #failures = 0;
  #reconnect: ReturnType<typeof setTimeout> | undefined;
  /** How far the node's clock is ahead. A node cannot turn this peer's clock back, which would revive passes. */
  #aheadMs = 0;
  #syncedAtMs = 0;
  #sync: 'idle' | 'asked' | 'again' = 'asked';
  readonly #frames = new SerialQueue();

  /** `socket` was opened while the pass was being read. */
  constructor(options: SessionOptions, socket: NodeSocket) {
    const { platform, credentials, ecdh, emit } = options;
    const { pass, member } = credentials.grant;
    let seq = 0;
    this.#options = options;
    this.#chains = credentials.chains ?? NO_CHAINS;
    this.#socket = socket;
    this.id = peerIdOf({ pass, ecdh: ecdh.point });
    this.#deps = {
      platform,
      room: roomHash(pass.pool[1], options.room ?? ''),
      id: this.id,
      ecdh: ecdh.key,
      member,
      streams: this.streams,
      nextSeq: () => ++seq,
      paths: () => this.paths,
      judge: (other) => judge(this.#chains, pass, other, Date.now() + this.#aheadMs),
      sendSignal: (to, body) => this.#socket.send({ type: 'signal', to, body }),
      emit,
      onLost: () => this.#socket.probe(),
    };
    this.entered = new Promise((resolve, reject) => {
      this.#settle = (error) => (error ? reject(error) : resolve());
    });
    this.#use(socket).catch(throwLater);
  }

  /** The network may have changed. */
  wake(): void {
    if (this.#reconnect === undefined) this.#socket.probe();
    else this.#connect();
  }

  close(error?: RoomError): void {
    if (this.isClosed) return;
    this.isClosed = true;
    clearInterval(this.#ticks);
    clearTimeout(this.#reconnect);
    this.#reconnect = undefined;
    this.#socket.close('APP_CLOSED');
    for (const peer of this.peers.values()) peer.close(error ? 'end' : 'leave');
    this.peers.clear();
    this.#settle(error);
    this.#options.emit('closed', error);
  }

  #connect(): void {
    clearTimeout(this.#reconnect);
    this.#reconnect = undefined;
    this.#socket = new NodeSocket(this.#options.platform, this.#options.server);
    this.#use(this.#socket).catch(throwLater);
  }

  async #use(socket: NodeSocket): Promise<void> {
    const {
      credentials: { grant, key },
      ecdh,
    } = this.#options;
    const { room } = this.#deps;
    const [hello, cardSig] = await Promise.all([
      socket.hello,
      sign(key, cardSignInput(room, this.id)),
    ]);
    if (hello) {
      const sig = await sign(key, appSocketSignInput(hello.nonce, this.id));
      // An update of the previous socket may still be changing the chains.
      await this.#frames.settled();
      this.#aheadMs = Math.max(0, hello.time - Date.now());
      this.#sync = 'asked';
      socket.onFrame = (frame) => {
        this.#frames
          .run(() => this.#receive(frame))
          .catch((error) => (error instanceof RoomError ? this.close(error) : throwLater(error)));
      };
      const card = { pass: grant.pass, ecdh: ecdh.point, sig: cardSig };
      socket.send({ type: 'enter', room, card, sig, ...this.#query() });
    }
    const error = await socket.ended;
    await this.#frames.settled();
    this.#lost(error);
  }

  #lost(error: RoomError): void {
    if (this.isClosed) return;
    for (const peer of this.peers.values()) peer.isPresent = false;
    this.#sync = 'asked';
    const isPassing = this.#hasEntered
      ? /^APP_(UNREACHABLE|RATE|ROOM_FULL)$/.test(error.code)
      : error.code === 'APP_UNREACHABLE' && this.#failures < FIRST_TRIES;
    if (!isPassing) {
      const { server, credentials } = this.#options;
      const detail = error.code === 'APP_ORIGIN' ? credentials.grant.pass.origin : server;
      this.close(new RoomError(error.code, detail));
      return;
    }
    const delayMs = backoffMs(RECONNECT_PAUSES, this.#failures++);
    this.#reconnect = setTimeout(() => this.#connect(), delayMs);
  }

  async #receive(frame: AppNodeFrame): Promise<void> {
    if (this.isClosed) return;
    if (frame.type === 'update') await this.#update(frame);
    else if (frame.type === 'changed') this.#ask();
    else if (frame.type === 'signal') this.peers.get(toHex(frame.from))?.receive(frame.body);
    else if (frame.type === 'peers') {
      for (const id of frame.down) {
        const peer = this.peers.get(toHex(id));
        if (peer) peer.isPresent = false;
      }
      for (const card of frame.up) this.#arrived(card);
    }
  }

  #arrived(card: PeerCard): void {
    this.#forgetAbsent();
    const fresh = new SignaledPeer(card, this.#deps);
    const peer = this.peers.get(fresh.key) ?? fresh;
    if (peer === fresh && this.peers.size >= KNOWN_PEERS_MAX) return;
    this.peers.set(peer.key, peer);
    peer.arrived();
    // Before the first update, the relay and the newest links are unknown. That update has this peer's chain.
    if (this.#hasEntered && !peer.review()) this.#ask();
  }

  async #update(update: AppUpdate): Promise<void> {
    const { credentials, iceTransportPolicy } = this.#options;
    const { pass } = credentials.grant;
    const before = this.#chains;
    this.#chains = await extendChains(before, pass, update);
    if (this.isClosed) return;
    const { stun, turn } = update;
    this.paths = {
      stun,
      turn: turn.urls.length > 0 ? turn : undefined,
      relayOnly: iceTransportPolicy === 'relay',
    };
    const isBehind = this.#chains.heads.length < before.heads.length + update.pool.length;
    const isAgain = this.#sync === 'again';
    this.#sync = 'idle';
    // A node that lacked a link is asked again at the next tick.
    this.#syncedAtMs = isBehind ? 0 : Date.now();
    if (!isBehind && (isAgain || update.more)) this.#ask();
    if (!this.#hasEntered && (isBehind || update.more)) return;
    if (this.#chains !== before) credentials.keepChains?.(this.#chains);
    const own = this.#deps.judge(pass);
    if (!own.ok) throw new RoomError(own.code, own.detail);
    if (this.paths.relayOnly && !this.paths.turn && !this.#hasEntered)
      throw new RoomError('APP_USAGE', 'these servers have no relay');
    this.isOwner = own.value.isOwner;
    this.#hasEntered = true;
    this.#failures = 0;
    this.#settle();
    const ended = new Set(update.ended.map(toHex));
    for (const peer of this.peers.values()) {
      peer.isEnded ||= ended.has(toHex(appPassId(peer.card.pass)));
      peer.review();
    }
  }

  #tick(): void {
    if (Date.now() - this.#syncedAtMs > SYNC_MS) this.#ask();
    if (!this.#hasEntered) return;
    const own = this.#deps.judge(this.#options.credentials.grant.pass);
    // Only a node knows whether the device was extended meanwhile.
    if (!own.ok && own.code === 'APP_PASS_EXPIRED') this.close(new RoomError(own.code));
    this.#forgetAbsent();
    for (const peer of this.peers.values()) {
      // This peer's node may have been behind the one that admitted the other.
      if (!peer.review() && peer.isPresent) this.#ask();
    }
  }

  #forgetAbsent(): void {
    for (const peer of this.peers.values()) {
      if (peer.isPresent || peer.connection) continue;
      peer.close('end');
      this.peers.delete(peer.key);
    }
  }

  #ask(): void {
    if (this.#sync === 'idle') this.#socket.send({ type: 'sync', ...this.#query() });
    this.#sync = this.#sync === 'idle' ? 'asked' : 'again';
  }

  #query(): AppQuery {
    return {
      ...storedOf(this.#chains),
      passes: [...this.peers.values()].map(({ card }) => card.pass),
    };
  }
}
