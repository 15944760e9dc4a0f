// All that a peer knows of one other peer: whether its pass is valid, and the connection to it, which it makes anew when it is lost.

import { exponentialMs } from '@rockpool/async/backoff';
import { SerialQueue } from '@rockpool/async/serial-queue';
import type { SignatureCheck } from '@rockpool/protocol';
import { type Bytes, encodeCbor, equalBytes, toHex } from '@rockpool/protocol';
import {
  type AppPass,
  type AppResult,
  cardCheck,
  hashMemberName,
  type MemberName,
  type PeerCard,
  peerIdOf,
} from '@rockpool/protocol/app';
import type { IcePaths } from '../../core/src/base/ports.ts';
import type { Peer, RoomEvents } from './api.ts';
import { Connection, readSignal } from './connection.ts';
import { type Cipher, createCipher, verifyAll } from './keys.ts';
import type { Platform } from './platform.ts';
import { throwLater } from './room-error.ts';

const RETRY_PAUSES = { firstMs: 250, maxMs: 10_000 };
const EARLY_SIGNALS_MAX = 64;

export interface PeerDeps {
  readonly platform: Platform;
  readonly room: Bytes;
  readonly id: Bytes;
  readonly ecdh: CryptoKey;
  readonly member: MemberName;
  readonly streams: ReadonlySet<MediaStream>;
  /** Grows over all links, because the other peer may remember a link that this one has forgotten. */
  nextSeq(): number;
  paths(): IcePaths;
  judge(pass: AppPass): AppResult<{ readonly check: SignatureCheck; readonly isOwner: boolean }>;
  sendSignal(to: Bytes, body: Bytes): void;
  emit<Name extends keyof RoomEvents>(name: Name, ...values: Parameters<RoomEvents[Name]>): void;
  onLost(): void;
}

export class SignaledPeer {
  readonly card: PeerCard;
  readonly key: string;
  connection: Connection | undefined;
  /** Set between `join` and `leave`. */
  peer: Peer | undefined;
  /** Whether the node says that the peer is in the room. A connection outlasts that, and so the loss of a node. */
  isPresent = false;
  /** Whether the node says that the pass has ended. */
  isEnded = false;
  readonly #id: Bytes;
  readonly #deps: PeerDeps;
  /** The peer with the lower id makes each first offer. */
  readonly #isOfferer: boolean;
  #verifying: Promise<void> | undefined;
  #cipher: Cipher | undefined;
  #isValid = false;
  #isOwner = false;
  #isClosed = false;
  #name = '';
  #seq = 0;
  #failures = 0;
  #retry: ReturnType<typeof setTimeout> | undefined;
  readonly #early: Bytes[] = [];
  readonly #incoming = new SerialQueue();
  readonly #outgoing = new SerialQueue();

  constructor(card: PeerCard, deps: PeerDeps) {
    this.card = card;
    this.#deps = deps;
    this.#id = peerIdOf(card);
    this.key = toHex(this.#id);
    this.#isOfferer = toHex(deps.id) < this.key;
  }

  /** Connects or disconnects, by what is known now. False if the pass is not valid by the chains. */
  review(): boolean {
    const judged = this.#deps.judge(this.card.pass);
    this.#isValid = judged.ok && !this.isEnded && !this.#isClosed;
    if (!judged.ok || !this.#isValid) this.connection?.end();
    else if (this.#cipher === undefined)
      this.#verifying ??= this.#verify(judged.value.check).catch(throwLater);
    else {
      this.#isOwner = judged.value.isOwner;
      for (const encrypted of this.#early.splice(0)) this.receive(encrypted);
      const isDue = this.isPresent && !this.connection && !this.#retry;
      if (isDue && this.#isOfferer) this.#connect(this.#deps.nextSeq());
    }
    return judged.ok;
  }

  /** The peer, or this one, is back at a node. Signals may have been lost meanwhile. */
  arrived(): void {
    this.isPresent = true;
    if (this.connection?.isOpen) return;
    if (this.#isOfferer) this.connection?.end();
    else if (this.#isValid) this.#send(encodeCbor({ type: 'restart', seq: this.#deps.nextSeq() }));
    this.#failures = 0;
    this.#stopRetry();
  }

  receive(encrypted: Bytes): void {
    const cipher = this.#cipher;
    if (cipher && this.#isValid) {
      this.#incoming.run(async () => this.#receive(await cipher.open(encrypted))).catch(throwLater);
    } else if (this.#early.length < EARLY_SIGNALS_MAX) this.#early.push(encrypted);
  }

  close(how: 'leave' | 'end'): void {
    this.#isClosed = true;
    this.#isValid = false;
    this.#stopRetry();
    this.connection?.[how]();
  }

  async #verify(passCheck: SignatureCheck): Promise<void> {
    const { room, ecdh, id } = this.#deps;
    const [isSigned, cipher] = await Promise.all([
      verifyAll([passCheck, cardCheck(this.card, room)]),
      createCipher(ecdh, this.card.ecdh, id, this.#id),
    ]);
    if (!isSigned || cipher === undefined) return;
    this.#cipher = cipher;
    this.review();
  }

  #receive(plain: Bytes | undefined): void {
    const signal = plain && readSignal(plain);
    if (!signal || !this.#isValid || signal.seq <= this.#seq) return;
    this.#seq = signal.seq;
    if (signal.type === 'restart') {
      if (this.#isOfferer) this.#connect(this.#deps.nextSeq());
      return;
    }
    if (signal.type === 'description') {
      if (!equalBytes(hashMemberName(signal.member), this.card.pass.nameHash)) return;
      this.#name = signal.member.name;
      const isNew = signal.role === 'offer' && signal.connection !== this.connection?.number;
      if (isNew && !this.#isOfferer) this.#connect(signal.connection);
    }
    if (signal.connection === this.connection?.number) this.connection.onSignal(signal);
  }

  #connect(number: number): void {
    const deps = this.#deps;
    this.connection?.end();
    // A listener of `leave` may have left the room.
    if (this.#isClosed) return;
    this.#stopRetry();
    this.connection = new Connection(number, {
      platform: deps.platform,
      paths: deps.paths(),
      member: deps.member,
      isOfferer: this.#isOfferer,
      nextSeq: deps.nextSeq,
      sendSignal: (plain) => this.#send(plain),
      onOpen: () => this.#opened(),
      onMessage: (data) => this.peer && deps.emit('message', data, this.peer),
      onStream: (stream) => this.peer && deps.emit('stream', stream, this.peer),
      onEnd: () => this.#ended(),
    });
  }

  #send(plain: Bytes): void {
    const encryption = this.#cipher?.encrypt(plain);
    this.#outgoing
      .run(async () => encryption && this.#deps.sendSignal(this.#id, await encryption))
      .catch(throwLater);
  }

  #opened(): void {
    const isOwner = () => this.#isOwner;
    this.#failures = 0;
    this.peer = {
      id: this.key,
      user: toHex(this.card.pass.user[1]),
      name: this.#name,
      get isOwner() {
        return isOwner();
      },
      connection: this.connection?.rtc,
    };
    this.connection?.setStreams(this.#deps.streams);
    this.#deps.emit('join', this.peer);
  }

  #ended(): void {
    const { peer } = this;
    this.connection = undefined;
    this.peer = undefined;
    if (this.#isValid && this.#isOfferer) {
      const delayMs = exponentialMs(RETRY_PAUSES, this.#failures++);
      this.#retry = setTimeout(() => {
        this.#stopRetry();
        this.review();
      }, delayMs);
    }
    this.#deps.onLost();
    if (peer) this.#deps.emit('leave', peer);
  }

  #stopRetry(): void {
    clearTimeout(this.#retry);
    this.#retry = undefined;
  }
}
