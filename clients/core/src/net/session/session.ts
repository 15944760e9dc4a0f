// Keeps this device connected to some node of the cluster: authenticates on each connection, and switches to another
// node when the current node stops. Callers need not know which node responds.

import { backoffMs, fraction } from '@rockpool/async/backoff';
import {
  equalBytes,
  type NodeState,
  type Refusal,
  type ServerFrame,
  type ServerHello,
  WIRE_VERSION,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { type ActionError, failed } from '../../base/result.ts';
import type { Text } from '../../base/text/wording.ts';
import type { Notice, ServerView } from '../../view/client.ts';
import {
  HELLO_TIMEOUT_MS,
  NODE_BACK_SHOWN_MS,
  NODE_SUSPECT_MS,
  RECONNECT_FIRST_MS,
  REQUEST_TIMEOUT_MS,
  REQUEST_TRIES_MAX,
  RESTING_AFTER_MS,
  SLOW_HELLO_TIMEOUT_MS,
} from '../limits.ts';
import { say } from '../texts.ts';
import { askOver, authenticateDevice, type SessionDevice } from './authenticate-device.ts';
import { helloView } from './hello-view.ts';
import { nextPath, nextTry, otherNodes } from './next-try.ts';
import { isCrash, NodeConnection, type NodeConnectionEvents } from './node-connection.ts';
import type { Ask, NodeRequest, NodeResponse, Refused } from './node-request.ts';
import {
  applyNodeList,
  markNodeStopped,
  mayLackMajority,
  type NodeStatusChange,
  type NodeStatuses,
  nodeViews,
} from './node-status.ts';
import {
  REFUSED_VIEWS,
  reconnectMaxMs,
  refusalMessage,
  refusedAs,
  type WhyUnknown,
} from './refusals.ts';
import { ServerClock } from './server-clock.ts';

export interface SessionDeps {
  device(): SessionDevice | undefined;
  /** Called when the socket is authenticated. Subscriptions and presence must then be requested again. */
  onOnline(): void;
  /**
   * Called when the servers were restored from an older state without this device. The callee sends the servers the
   * stored chain entries with `ask`.
   */
  onDeviceUnknown(ask: Ask): Promise<void>;
  /** Asks why the servers do not know this device. Resolves with undefined if the servers did not say. */
  whyUnknown(ask: Ask): Promise<WhyUnknown | undefined>;
  onPush(frame: ServerFrame): void;
  /** Called when this device's clock has been compared with the servers' time for the first time, or after the clock was set. */
  onServerTime(): void;
  onNodeStopped(): void;
  onChange(): void;
  notify(tone: Notice['tone'], text: Text): void;
}

type Readiness = 'hello' | 'auth';
interface Waiter {
  readonly need: Readiness;
  readonly settle: (connection: NodeConnection | undefined) => void;
}

/** The user is informed only after this many failed attempts to connect. */
const SILENT_ATTEMPTS_MAX = 3;

export class Session {
  readonly #platform: Platform;
  readonly #deps: SessionDeps;
  readonly #serverClock: ServerClock;
  #connection: NodeConnection | undefined;
  #ready: Promise<void> | undefined;
  #isAuthenticated = false;
  #isAdmin = false;
  #isBehind = false;
  #nodes: NodeStatuses = [];
  #lastNodeList: readonly NodeState[] = [];
  /**
   * The node whose socket broke. The node is reported as stopped only once another node responds, because this device's
   * network may be the cause.
   */
  #suspectNode: string | undefined;
  #lastHello: ServerHello | undefined;
  #attempt = 0;
  #lastActivityMs = 0;
  #stopped = false;
  #isErrorShown = false;
  /** Why this device cannot go online however often it retries: it has reached a different cluster, or is refused. */
  #refused: keyof typeof REFUSED_VIEWS | undefined;
  /** The error is set while no running node speaks this client's protocol version. */
  #versionError: ActionError | undefined;
  /** The names of the nodes whose hello had a different protocol version. */
  readonly #incompatibleNodes = new Set<string>();
  #cancelRetry: () => void = () => {};
  #cancelRecoveryTimer: () => void = () => {};
  readonly #waiters = new Set<Waiter>();

  constructor(platform: Platform, deps: SessionDeps) {
    this.#platform = platform;
    this.#deps = deps;
    this.#serverClock = new ServerClock(platform, () => deps.onServerTime());
  }

  /** Connects and authenticates at once, but the session counts as online only once `ready` has resolved. */
  start(ready?: Promise<void>): void {
    this.#ready = ready;
    this.#serverClock.start();
    this.#open('/ws');
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelRetry();
    this.#cancelRecoveryTimer();
    this.#serverClock.stop();
    this.#connection?.close();
    for (const waiter of [...this.#waiters]) waiter.settle(undefined);
  }

  view(): ServerView {
    const hello = this.#connection?.hello;
    const { aheadMs } = this.#serverClock;
    const base = {
      nodes: nodeViews(this.#nodes, this.#platform.clock.nowMs()),
      ...(mayLackMajority(this.#nodes) && { mayLackMajority: true as const }),
      ...helloView(this.#lastHello, this.nowMs()),
      ...(aheadMs === 0 ? {} : { clockAheadMs: aheadMs }),
      ...(this.#isBehind && this.#isAuthenticated && { isBehind: true as const }),
      ...(this.#refused === undefined ? {} : REFUSED_VIEWS[this.#refused]),
      ...(this.#versionError && { versionError: this.#versionError }),
      ...(this.#isAdmin && !this.#refused && { isAdmin: true as const }),
    };
    if (hello === undefined || (this.#deps.device() !== undefined && !this.#isAuthenticated)) {
      const isOffline = this.#attempt >= SILENT_ATTEMPTS_MAX || this.#versionError !== undefined;
      return { ...base, status: isOffline ? 'offline' : 'connecting' };
    }
    return { ...base, status: 'online', node: hello.name };
  }

  /** Records whether the servers lack chain entries that this device has. */
  setBehind(isBehind: boolean): void {
    if (isBehind === this.#isBehind) return;
    this.#isBehind = isBehind;
    this.#deps.onChange();
  }

  get hello(): ServerHello | undefined {
    return this.#lastHello;
  }

  get online(): boolean {
    return this.#isAuthenticated;
  }

  /** Returns the servers' time, which is used for expiries. Records use this device's own clock. */
  nowMs(): number {
    return this.#serverClock.nowMs();
  }

  get isClockRight(): boolean {
    return this.#serverClock.isRight;
  }

  /** Resolves with the current connection once it is ready, or with undefined after the timeout. */
  connection(need: Readiness, timeoutMs = REQUEST_TIMEOUT_MS): Promise<NodeConnection | undefined> {
    if (this.#isReady(need)) return Promise.resolve(this.#connection);
    return new Promise((resolve) => {
      const waiter: Waiter = {
        need,
        settle: (connection) => {
          cancel();
          this.#waiters.delete(waiter);
          resolve(connection);
        },
      };
      const cancel = this.#platform.clock.after(timeoutMs, () => waiter.settle(undefined));
      this.#waiters.add(waiter);
    });
  }

  /**
   * Sends a request on an authenticated socket. Retries on other nodes if the connection broke or the error
   * allows it, so the request must be idempotent. A refusal with the code `final` is never retried.
   */
  async request(frame: NodeRequest, final?: Refusal['code']): Promise<NodeResponse | 'offline'> {
    let last: Refused | 'offline' = 'offline';
    for (let tries = 0; tries < REQUEST_TRIES_MAX; tries++) {
      const connection = await this.connection('auth');
      if (connection === undefined) return last;
      const answer = await connection.request(frame);
      if (answer === 'closed') continue;
      if (answer.ok) return answer;
      const next = nextTry(answer.code, this.#otherNodes(connection));
      if (next === 'none' || answer.code === final) return answer;
      last = answer;
      await this.backOff(tries);
      if (next === 'elsewhere' && connection === this.#connection) connection.close();
    }
    return last;
  }

  /** Sends a request once, without retries. Resolves with the refusal, if there is one. */
  async sendOnce(frame: NodeRequest): Promise<Refusal | undefined | 'offline'> {
    if (!this.#isAuthenticated || this.#connection === undefined) return 'offline';
    const answer = await this.#connection.request(frame);
    if (answer === 'closed') return 'offline';
    return answer.ok ? undefined : answer;
  }

  /** Authenticates the current socket after an account was created on this device. */
  async authenticate(): Promise<void> {
    const device = this.#deps.device();
    const connection = this.#connection;
    if (device === undefined || connection?.hello === undefined) return;
    if (this.#isAuthenticated || (await this.#auth(connection, connection.hello, device)))
      this.#onAuthenticated();
  }

  /** Tries to authenticate the current socket as the given device. Returns false if the cluster does not know that device. */
  async authenticateAs(device: SessionDevice): Promise<boolean> {
    const connection = await this.connection('hello');
    if (connection?.hello === undefined || !equalBytes(connection.hello.realm, device.realm))
      return false;
    return this.#auth(connection, connection.hello, device, false);
  }

  /** Replaces an authenticated socket after this device's account or keys have changed. */
  reconnect(): void {
    if (this.#isAuthenticated) this.#connection?.close();
  }

  /** Checks the connection at once, or reconnects. Resolves when a node is reached. */
  async networkChanged(): Promise<void> {
    const connection = this.#connection;
    if (connection !== undefined) await connection.probe();
    else if (!this.#stopped) {
      this.#cancelRetry();
      this.#attempt = 0;
      this.#open('/ws');
    }
    await this.connection('auth');
  }

  /**
   * Returns to the normal heartbeat rate when the user is active. The user may send something next, so a socket that
   * died during the slow heartbeat must be noticed at once.
   */
  endRest(): void {
    this.#lastActivityMs = this.#platform.clock.nowMs();
    this.#connection?.endRest();
  }

  /** Agents, which do not set `poolsSleep`, never slow their heartbeat, because other devices rely on reaching them. */
  get #maySlowHeartbeat(): boolean {
    const { clock, poolsSleep } = this.#platform;
    const isUnused = clock.nowMs() > this.#lastActivityMs + RESTING_AFTER_MS;
    return poolsSleep === true && this.#isAuthenticated && isUnused;
  }

  /** Checks or replaces the socket when the page becomes visible, because it may have died in a frozen page. */
  onVisibilityChanged(): void {
    const isBack = !this.#platform.visibility?.isHidden();
    if (isBack && this.#connection?.hasSlept) this.#connection.close();
    if (isBack) void this.networkChanged();
    this.endRest();
  }

  backOff(tries: number): Promise<void> {
    const range = { firstMs: 200, maxMs: 2_000 };
    return new Promise((resolve) => {
      this.#platform.clock.after(backoffMs(range, tries, this.#platform.random), resolve);
    });
  }

  #isReady(need: Readiness): boolean {
    return need === 'auth' ? this.#isAuthenticated : this.#connection?.hello !== undefined;
  }

  #open(path: string): void {
    if (this.#stopped) return;
    const { sockets, clock } = this.#platform;
    this.#lastActivityMs = clock.nowMs();
    const events: NodeConnectionEvents = {
      onHello: (hello) => void this.#onHello(connection, hello),
      onOtherVersion: (version, hello) => this.#onOtherVersion(version, hello),
      onPush: (frame) => this.#onPush(connection, frame),
      onEnd: (code) => this.#onEnd(connection, code),
      mayRest: () => this.#maySlowHeartbeat,
    };
    const helloMs = this.#attempt < SILENT_ATTEMPTS_MAX ? HELLO_TIMEOUT_MS : SLOW_HELLO_TIMEOUT_MS;
    const connection = new NodeConnection(sockets, clock, path, events, helloMs);
    // The socket may already have closed during the constructor call.
    if (!connection.ended) this.#connection = connection;
    this.#deps.onChange();
  }

  /** Nodes are upgraded one by one, so a version error is reported only after the other nodes have been tried. */
  #onOtherVersion(version: number, hello: ServerHello | undefined): void {
    if (hello !== undefined) {
      this.#incompatibleNodes.add(hello.name);
      this.#updateNodes(hello.nodes);
    }
    const hasUntried = hello !== undefined && this.#otherNodes().length > 0;
    if (hasUntried && this.#attempt < SILENT_ATTEMPTS_MAX) return;
    const code = version > WIRE_VERSION ? 'CLIENT_OUTDATED' : 'SERVERS_OUTDATED';
    if (this.#versionError?.code !== code) this.#versionError = failed(code).error;
    // All nodes are tried again, because any node may be the next to be upgraded.
    if (!hasUntried) this.#incompatibleNodes.clear();
    for (const waiter of [...this.#waiters]) waiter.settle(undefined);
  }

  async #onHello(connection: NodeConnection, hello: ServerHello): Promise<void> {
    this.#connection = connection;
    const device = this.#deps.device();
    this.#versionError = undefined;
    this.#incompatibleNodes.clear();
    if (device !== undefined && !equalBytes(device.realm, hello.realm)) {
      this.#refused = 'cluster';
      connection.close();
      return;
    }
    this.#lastHello = hello;
    this.#serverClock.readHello(hello);
    if (hello.grace !== undefined) {
      const remainingMs = Math.max(0, hello.grace - this.nowMs());
      const changed = () => this.#deps.onChange();
      this.#cancelRecoveryTimer();
      this.#cancelRecoveryTimer = this.#platform.clock.after(remainingMs, changed);
    }
    this.#reportSuspect(hello.name);
    this.#updateNodes(hello.nodes);
    if (device === undefined) this.#attempt = 0;
    this.#settleWaiters('hello');
    if (device !== undefined && (await this.#auth(connection, hello, device)))
      this.#onAuthenticated();
    this.#deps.onChange();
  }

  async #auth(
    connection: NodeConnection,
    hello: ServerHello,
    device: SessionDevice,
    notifies = true,
  ): Promise<boolean> {
    const answer = await authenticateDevice(connection, hello, device, {
      origin: this.#platform.sockets.origin,
      nowMs: () => this.nowMs(),
      restoreChainEntries: notifies ? (ask) => this.#deps.onDeviceUnknown(ask) : undefined,
    });
    await this.#ready;
    if (connection !== this.#connection || connection.ended) return false;
    if (answer === 'closed' || !answer.ok) {
      if (answer !== 'closed' && notifies) await this.#onRefused(connection, answer, hello);
      connection.close();
      return false;
    }
    this.#isAuthenticated = true;
    this.#isAdmin = answer.value.type === 'ok' && answer.value.admin === 1;
    this.#refused = undefined;
    this.#attempt = 0;
    this.#isErrorShown = false;
    this.#settleWaiters('hello');
    this.#settleWaiters('auth');
    return true;
  }

  #onAuthenticated(): void {
    this.#deps.onOnline();
    this.#deps.onChange();
  }

  #onPush(connection: NodeConnection, frame: ServerFrame): void {
    if (connection !== this.#connection) return;
    if (frame.type === 'nodes') {
      this.#updateNodes(frame.nodes);
      this.#deps.onChange();
    } else if (frame.type === 'drain') {
      this.#cancelRetry();
      this.#attempt = 0;
      const to = frame.to[Math.floor(fraction(this.#platform.random) * frame.to.length)];
      this.#drop(connection);
      this.#open(to === undefined ? '/ws' : `/n/${to}/ws`);
    } else if (frame.type === 'online') {
      const { also = [], ...list } = frame;
      for (const pool of [frame.pool, ...also]) this.#deps.onPush({ ...list, pool });
    } else {
      this.#deps.onPush(frame);
    }
  }

  /** Closes a connection on purpose, so that its end does not count as a failure. */
  #drop(connection: NodeConnection): void {
    this.#connection = undefined;
    this.#isAuthenticated = false;
    connection.close();
  }

  #onEnd(connection: NodeConnection, code: number): void {
    const wasCurrent = connection === this.#connection;
    if (!wasCurrent && this.#connection !== undefined) return;
    if (this.#stopped) return;
    if (wasCurrent && this.#isAuthenticated && isCrash(code))
      this.#suspectNode = connection.hello?.name;
    const left = !wasCurrent && connection.hello !== undefined;
    this.#connection = undefined;
    this.#isAuthenticated = false;
    if (left) return;
    this.#attempt++;
    if (this.#attempt === SILENT_ATTEMPTS_MAX + 1 && !this.#refused && !this.#versionError)
      this.#notifyError(say('serversUnreachable'));
    const range = { firstMs: RECONNECT_FIRST_MS, maxMs: reconnectMaxMs(this.#refused) };
    const wait = backoffMs(range, this.#attempt - 1, this.#platform.random);
    this.#cancelRetry();
    this.#cancelRetry = this.#platform.clock.after(wait, () =>
      this.#open(nextPath(this.#otherNodes(connection), this.#attempt, this.#platform.random)),
    );
    this.#deps.onChange();
  }

  #otherNodes(than?: NodeConnection): NodeStatuses {
    const others = otherNodes(this.#nodes, than?.hello?.name);
    return others.filter(({ name }) => !this.#incompatibleNodes.has(name));
  }

  #reportSuspect(answering: string): void {
    const { clock } = this.#platform;
    const name = this.#suspectNode;
    this.#suspectNode = undefined;
    if (name === undefined || name === answering) return;
    this.#applyNodeChange(markNodeStopped(this.#nodes, name, clock.nowMs()));
    // If the other nodes still list the node as running after this delay, only the socket had broken.
    clock.after(NODE_SUSPECT_MS, () => this.#updateNodes(this.#lastNodeList));
  }

  #updateNodes(states: readonly NodeState[]): void {
    this.#lastNodeList = states;
    this.#applyNodeChange(applyNodeList(this.#nodes, states, this.#platform.clock.nowMs()));
  }

  #applyNodeChange(change: NodeStatusChange): void {
    this.#nodes = change.statuses;
    if (change.restarted.length > 0) {
      this.#platform.clock.after(NODE_BACK_SHOWN_MS, () => this.#deps.onChange());
    }
    if (change.stopped.length + change.restarted.length > 0) this.#deps.onChange();
    if (change.stopped.length > 0) this.#deps.onNodeStopped();
    for (const name of change.stopped) {
      if (mayLackMajority(this.#nodes)) {
        this.#deps.notify('bad', say('tooFewNodes', { node: name }));
      } else this.#deps.notify('info', say('nodeStopped', { node: name }));
    }
    for (const name of change.restarted) this.#deps.notify('good', say('nodeBack', { node: name }));
  }

  #settleWaiters(need: Readiness): void {
    const ready = this.#isReady(need) ? this.#connection : undefined;
    for (const waiter of [...this.#waiters]) if (waiter.need === need) waiter.settle(ready);
  }

  async #onRefused(connection: NodeConnection, refusal: Refusal, hello: ServerHello) {
    const refused = refusedAs(refusal, hello);
    if (refused === undefined) {
      if (this.#refused === 'forgotten') this.#refused = undefined;
      return this.#notifyError(refusalMessage(refusal, hello));
    }
    // A device that counts as signed out offers the user to delete its data, so that state must not be set by mistake.
    // If the servers do not say why they refuse the device, the next attempt asks again.
    const mayBeLost = refused === 'device' && this.#refused !== 'device';
    const why = mayBeLost ? await this.#deps.whyUnknown(askOver(connection)) : refused;
    if (why === undefined || this.#isAuthenticated) return;
    this.#refused = why;
    this.#settleWaiters('auth');
  }

  /** Shows at most one error until the next successful authentication, so that retries do not repeat it. */
  #notifyError(text: Text): void {
    if (this.#isErrorShown) return;
    this.#isErrorShown = true;
    this.#deps.notify('bad', text);
  }
}
