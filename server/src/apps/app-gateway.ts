// Manages the WebSockets of third-party apps on this node. An app enters a pool with a pass, a credential signed by a
// member's device. Each socket rechecks its pass whenever the pass may have been revoked.

import type { Cluster } from '@rockpool/cluster';
import { type Ref, toHex } from '@rockpool/protocol';
import { type DirectoryEvent, decodeEvent } from '../directory/events.ts';
import { HEARTBEAT_MS } from '../ws/gateway.ts';
import type { SocketPort } from '../ws/session.ts';
import type { AcceptedApp } from '../ws/websocket-route.ts';
import { type AppClient, type AppPorts, AppSocket } from './app-socket.ts';

/** App sockets are counted separately from device sockets, so that apps cannot keep members out. */
const SOCKETS_MAX = 10_000;
const SOCKETS_PER_ADDRESS_MAX = 200;

export class AppGateway {
  readonly #ports: AppPorts;
  readonly #sockets = new Set<AppSocket>();
  readonly #byAddress = new Map<string, number>();

  constructor(ports: AppPorts) {
    this.#ports = ports;
  }

  /** Returns a function that stops the heartbeat and closes all app sockets. */
  start(cluster: Cluster): () => void {
    const { rooms, log } = this.#ports;
    cluster.nodes.onPeerChange(({ node, connected }) => rooms.nodeChanged(node.id, connected));
    cluster.onReplaced(() => this.sendToReverseProxy());
    cluster.onEvent(({ event }) => {
      const decoded = this.#sockets.size > 0 ? decodeEvent(event) : undefined;
      if (!decoded?.ok) return;
      this.#onDirectoryEvent(decoded.value).catch((err: unknown) => {
        log.error({ err }, 'apps could not be notified of a change');
        this.sendToReverseProxy();
      });
    });
    rooms.start();
    const timer = setInterval(() => this.#heartbeat(), HEARTBEAT_MS).unref();
    return () => {
      clearInterval(timer);
      this.sendToReverseProxy();
    };
  }

  mayAccept(address: string): boolean {
    const own = this.#byAddress.get(address) ?? 0;
    return this.#sockets.size < SOCKETS_MAX && own < SOCKETS_PER_ADDRESS_MAX;
  }

  accept(port: SocketPort, from: AppClient): AcceptedApp {
    const socket = new AppSocket(port, from, this.#ports);
    this.#sockets.add(socket);
    this.#byAddress.set(from.address, (this.#byAddress.get(from.address) ?? 0) + 1);
    return {
      receive: (message) => socket.receive(message),
      countFrame: () => socket.countFrame(),
      closed: () => this.#close(socket),
    };
  }

  #close(socket: AppSocket): void {
    socket.closed();
    if (!this.#sockets.delete(socket)) return;
    const { address } = socket.from;
    const remaining = (this.#byAddress.get(address) ?? 1) - 1;
    if (remaining > 0) this.#byAddress.set(address, remaining);
    else this.#byAddress.delete(address);
  }

  sendToReverseProxy(): void {
    for (const socket of this.#sockets) socket.end('APP_UNREACHABLE');
  }

  #heartbeat(): void {
    const nowMs = this.#ports.commands.nowMs();
    this.#ports.rooms.heartbeat();
    for (const socket of this.#sockets) {
      socket.heartbeat();
      if (socket.pass === undefined && nowMs - socket.openedAtMs > HEARTBEAT_MS)
        socket.end('APP_UNREACHABLE');
    }
  }

  async #onDirectoryEvent(event: DirectoryEvent): Promise<void> {
    switch (event.event) {
      case 'poolChanged':
        return await this.#recheckAffectedApps(event.pool);
      case 'authorityCollected':
        return await this.#recheckAffectedApps(event.ref);
      case 'userChanged':
      case 'userDropped':
      case 'accountSuspended':
      case 'appPassEnded':
        return await this.#recheckAffectedApps(event.user);
      default:
        return;
    }
  }

  /**
   * Handles a change of a pool or an account by notifying all apps in the affected pools. Each app must recheck its
   * peers, because a peer with a revoked pass may have closed its socket but kept its WebRTC connections.
   */
  async #recheckAffectedApps([, chain]: Ref): Promise<void> {
    const id = toHex(chain);
    const isConcerned = new Map<string, boolean>();
    for (const socket of [...this.#sockets]) {
      const pool = socket.pass?.pool;
      if (pool === undefined) continue;
      const key = toHex(pool[1]);
      if (!isConcerned.has(key)) {
        const members = await this.#ports.commands.view.poolMembers(pool);
        isConcerned.set(key, key === id || members?.has(id) === true);
      }
      if (isConcerned.get(key)) socket.check('changed');
    }
  }
}
