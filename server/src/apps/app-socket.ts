// Serves the socket of one third-party app, which authenticates with a pass: a credential signed by a member's device.
// The class is separate from Session, so an app can never reach the handlers of device frames.

import { randomBytes } from 'node:crypto';
import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type Bytes,
  encodeCbor,
  equalRefs,
  FRAME_BYTES_MAX,
  findDevice,
  readFrame,
  taggedHash,
  toHex,
  utf8,
} from '@rockpool/protocol';
import {
  APP_WIRE_VERSION,
  type AppErrorCode,
  type AppFrame,
  type AppNodeFrame,
  type AppPass,
  type AppQuery,
  type AppUpdate,
  appFrameSchema,
  appPassId,
  appSocketSignInput,
  cardCheck,
  peerIdOf,
} from '@rockpool/protocol/app';
import { allowsApp } from '../app-origins.ts';
import { withCluster } from '../commands/cluster-refusal.ts';
import type { CommandContext } from '../commands/command-context.ts';
import type { RateLimits } from '../limits/rate-limits.ts';
import { type BucketLimit, TokenBucket } from '../limits/token-bucket.ts';
import type { Occupant, Rooms } from '../signaling/rooms.ts';
import {
  type SessionCounters,
  type SessionLog,
  SOCKET_BUFFER_BYTES_MAX,
  type SocketPort,
} from '../ws/session.ts';
import { judgePass } from './judge-pass.ts';
import { readChainEntries } from './read-chain-entries.ts';

/** The burst is large because entering a full room takes about 300 signals. */
export const APP_FRAME_LIMIT: BucketLimit = { burst: 1000, perSecond: 20 };
const CATCH_UP_TIMEOUT_MS = 2000;
const CLOSE_GRACE_MS = 1000;
const CLOSE_REFUSED = 4403;

export interface AppPorts {
  readonly commands: CommandContext;
  readonly rooms: Rooms;
  readonly limits: RateLimits;
  readonly log: SessionLog;
  readonly counters: SessionCounters;
  origins(): readonly string[];
  iceServers(): Pick<AppUpdate, 'stun' | 'turn'>;
}

export interface AppClient {
  /** The Origin header, which programs do not send. */
  readonly origin: string | undefined;
  readonly address: string;
}

export class AppSocket {
  readonly from: AppClient;
  readonly openedAtMs: number;
  readonly #socket: SocketPort;
  readonly #ports: AppPorts;
  readonly #nonce = new Uint8Array(randomBytes(32));
  readonly #frames = new TokenBucket(APP_FRAME_LIMIT);
  /** Is set before the pass is verified, so that a revocation during the verification is not missed. */
  pass: AppPass | undefined;
  #occupant: Occupant | undefined;
  /** Pass checks and answers run one at a time. */
  readonly #work = new SerialQueue();
  /** The time when the pass or its device expires, whichever is earlier. */
  #validUntilMs = Number.POSITIVE_INFINITY;
  #hasPendingQuery = false;
  #isRecheckQueued = false;
  #isAlive = true;
  #isEnded = false;

  constructor(socket: SocketPort, from: AppClient, ports: AppPorts) {
    this.#socket = socket;
    this.#ports = ports;
    this.from = from;
    const time = ports.commands.nowMs();
    this.openedAtMs = time;
    // A forbidden origin is refused here and not at the upgrade, because a page can read why a socket was closed, but
    // not why an upgrade was refused.
    if (from.origin !== undefined && !allowsApp(ports.origins(), from.origin))
      this.end('APP_ORIGIN');
    else this.#send({ type: 'hello', version: APP_WIRE_VERSION, nonce: this.#nonce, time });
  }

  /**
   * Counts a frame against the rate limit, including the WebSocket's pings and pongs. Returns false if the frame must
   * be ignored.
   */
  countFrame(): boolean {
    this.#isAlive = true;
    if (!this.#frames.consume(performance.now())) this.end('APP_RATE');
    else if (this.#socket.bufferedAmount > SOCKET_BUFFER_BYTES_MAX) this.end('APP_UNREACHABLE');
    return !this.#isEnded;
  }

  receive(message: Bytes): void {
    if (!this.countFrame()) return;
    this.#ports.counters.received(message.length);
    const read = readFrame(message, appFrameSchema, FRAME_BYTES_MAX);
    if (read.ok) this.#handle(read.value);
    else this.end(read.code === 'PROTOCOL_TOO_LARGE' ? 'APP_TOO_LARGE' : 'APP_VERSION');
  }

  /** Closes the socket if its pass is invalid. With `changed`, the app is told to check its peers' passes too. */
  check(update?: 'changed'): void {
    const { pass } = this;
    if (pass === undefined || this.#isRecheckQueued) return;
    this.#isRecheckQueued = update !== undefined;
    this.#enqueue(async () => {
      if (update) this.#isRecheckQueued = false;
      const refusal = await this.#checkPass(pass);
      if (refusal !== undefined) this.end(refusal);
      else if (update) this.#send({ type: update });
    });
  }

  /**
   * Closes the socket if the app has gone silent. Also rechecks the pass if necessary, because no event reports that a
   * pass or device has expired, or that an origin is no longer allowed.
   */
  heartbeat(): void {
    if (this.#isEnded) return;
    const { commands, origins } = this.#ports;
    const isAllowed = this.pass === undefined || allowsApp(origins(), this.pass.origin);
    if (!isAllowed || commands.nowMs() >= this.#validUntilMs) this.check();
    if (this.#isAlive) this.#socket.ping();
    else this.#socket.terminate();
    this.#isAlive = false;
  }

  /** Closes the socket with this code. After APP_UNREACHABLE an app connects again, to any node. */
  end(code: AppErrorCode): void {
    if (this.#isEnded) return;
    this.closed();
    this.#ports.counters.refused(code);
    this.#socket.close(CLOSE_REFUSED, code);
    setTimeout(() => this.#socket.terminate(), CLOSE_GRACE_MS).unref();
  }

  closed(): void {
    this.#isEnded = true;
    const occupant = this.#occupant;
    // Leaving is deferred, because the room may be in the middle of notifying its peers.
    if (occupant) queueMicrotask(() => this.#ports.rooms.leave(occupant));
  }

  #handle(frame: AppFrame): void {
    const occupant = this.#occupant;
    if (frame.type === 'ping') this.#send({ type: 'pong' });
    else if (frame.type === 'enter' && this.pass === undefined) {
      this.pass = frame.card.pass;
      this.#enqueue(() => this.#enter(frame));
    } else if (frame.type === 'enter' || occupant === undefined) this.end('APP_PASS_INVALID');
    else if (frame.type === 'signal') {
      const member = toHex(occupant.card.pass.user[1]);
      if (this.#ports.limits.consumeWithoutWaiting('appSignals', member)) this.end('APP_RATE');
      else this.#ports.rooms.signal(occupant, frame.to, frame.body);
    } else if (this.#hasPendingQuery) this.end('APP_RATE');
    else {
      this.#hasPendingQuery = true;
      this.#enqueue(() => this.#update(occupant, frame));
    }
  }

  async #enter(frame: Extract<AppFrame, { type: 'enter' }>): Promise<void> {
    const { commands, limits, rooms } = this.#ports;
    const { card } = frame;
    const { pass } = card;
    const id = peerIdOf(card);
    const message = appSocketSignInput(this.#nonce, id);
    const proof = { kind: 'p256', point: pass.key, message, signature: frame.sig } as const;
    const isOwn = (this.from.origin ?? pass.origin) === pass.origin;
    if (!isOwn || !commands.verify([proof, cardCheck(card, frame.room)]))
      return this.end('APP_PASS_INVALID');
    const refusal = await this.#checkPass(pass);
    if (refusal !== undefined) return this.end(refusal);
    if (await limits.consume('appEntries', toHex(pass.user[1]))) return this.end('APP_RATE');
    if (this.#isEnded) return;
    const room = toHex(taggedHash('approom', pass.pool[1], frame.room, utf8(pass.origin)));
    const occupant = { room, id: toHex(id), card, send: (it: AppNodeFrame) => this.#send(it) };
    this.#occupant = occupant;
    if (!rooms.enter(occupant)) return this.end('APP_ROOM_FULL');
    await this.#update(occupant, frame);
  }

  async #checkPass(pass: AppPass): Promise<AppErrorCode | undefined> {
    const { commands } = this.#ports;
    if (!allowsApp(this.#ports.origins(), pass.origin)) return 'APP_ORIGIN';
    const [first, user] = await Promise.all([
      judgePass(commands, pass),
      commands.view.user(pass.user),
    ]);
    this.#validUntilMs = Math.min(
      pass.expiry,
      (user && findDevice(user, pass.device))?.expiry ?? 0,
    );
    if (first === undefined || first.code === 'APP_PASS_EXPIRED') return first?.code;
    if (first.code === 'APP_PASS_ENDED' && this.#occupant !== undefined) return first.code;
    // An app deletes a refused pass, so this node catches up with the Raft log and checks again before it refuses. It
    // may lag, be cut off, or be waiting for clients to return chain entries that a restore has lost.
    const caughtUp = await withCluster(async () => {
      const options = { timeoutMs: CATCH_UP_TIMEOUT_MS };
      await Promise.all(
        [pass.pool, pass.user].map(([slot]) => commands.cluster.barrier(slot, options)),
      );
      return { ok: true, value: await commands.view.graceEndMs() };
    });
    const code = (await judgePass(commands, pass))?.code;
    const isSure = caughtUp.ok && caughtUp.value === undefined;
    return code === 'APP_PASS_INVALID' && !isSure ? 'APP_UNREACHABLE' : code;
  }

  async #update({ room, card: { pass: own } }: Occupant, query: AppQuery): Promise<void> {
    const { commands, limits, rooms } = this.#ports;
    if (await limits.consume('appReads', toHex(own.user[1]))) return this.end('APP_RATE');
    const passes = query.passes.filter(({ pool }) => equalRefs(pool, own.pool));
    const present = [...rooms.cardsIn(room).values()].map(({ pass }) => pass);
    const ended: Bytes[] = [];
    for (const pass of passes) {
      if ((await judgePass(commands, pass))?.code === 'APP_PASS_ENDED') ended.push(appPassId(pass));
    }
    const users = [own, ...present, ...passes].map(({ user }) => user);
    const chainEntries = await readChainEntries(commands.view, own.pool, query, users);
    this.#hasPendingQuery = false;
    this.#send({ type: 'update', ...chainEntries, ended, ...this.#ports.iceServers() });
  }

  #enqueue(step: () => Promise<void>): void {
    this.#work
      .run(() => (this.#isEnded ? undefined : step()))
      .catch((err: unknown) => {
        if (!this.#isEnded) this.#ports.log.error({ err }, 'the request of an app failed');
        this.end('APP_UNREACHABLE');
      });
  }

  #send(frame: AppNodeFrame): void {
    if (this.#isEnded) return;
    const bytes = encodeCbor(frame);
    this.#socket.send(bytes);
    this.#ports.counters.sent(bytes.length);
    if (this.#socket.bufferedAmount > SOCKET_BUFFER_BYTES_MAX) this.end('APP_UNREACHABLE');
  }
}
