// Direct connections in one process. All devices have one address, and differ in their ports.

import { equalBytes } from '@rockpool/protocol';
import type { TlsPort, TlsSocket, TlsSocketEvents } from '../src/base/ports.ts';
import { randomBytes } from './test-seed.ts';
import type { VirtualTime } from './virtual-time.ts';

interface Listener {
  readonly owner: object;
  readonly key: Uint8Array;
  readonly onSocket: (socket: TlsSocket) => void;
}

export class FakeDirectNetwork {
  readonly time: VirtualTime;
  readonly listeners = new Map<number, Listener>();
  readonly sockets = new Set<FakeSocket>();
  /** Owners behind a router that lets no connection in. */
  readonly unreachable = new Set<object>();
  /** The addresses that were dialled. */
  readonly dialled: string[] = [];
  listenCount = 0;
  bytesCarried = 0;
  /** Somebody in the middle has the key, and ends both TLS connections. */
  isIntercepted = false;
  /** Nothing arrives any more, and nobody is told. */
  isSilent = false;
  /** Larger writes, and all after them, never arrive: the path drops full packets. */
  writeBytesMax = Number.POSITIVE_INFINITY;
  onCarried = () => {};

  constructor(time: VirtualTime) {
    this.time = time;
  }

  port(owner: object): TlsPort {
    return {
      listen: async (key, onSocket) => {
        const port = ++this.listenCount;
        this.listeners.set(port, { owner, key, onSocket });
        return { port, close: () => void this.listeners.delete(port) };
      },
      dial: ({ address, port, key }, onSocket) => {
        this.dialled.push(address);
        let isWanted = true;
        this.time.defer(() => {
          const listener = this.listeners.get(port);
          if (!isWanted || listener === undefined || this.unreachable.has(listener.owner)) return;
          if (!equalBytes(key, listener.key)) return;
          const client = new FakeSocket(this, randomBytes(32));
          const exporter = this.isIntercepted ? randomBytes(32) : client.exporter;
          const server = new FakeSocket(this, exporter);
          [client.other, server.other] = [server, client];
          listener.onSocket(server);
          onSocket(client);
        });
        return () => {
          isWanted = false;
        };
      },
    };
  }

  closeAll(): void {
    for (const socket of [...this.sockets]) socket.close();
  }
}

class FakeSocket implements TlsSocket {
  readonly exporter: Uint8Array;
  bufferedBytes = 0;
  other: FakeSocket | undefined;
  readonly #network: FakeDirectNetwork;
  #events: TlsSocketEvents | undefined;
  #isStuck = false;

  constructor(network: FakeDirectNetwork, exporter: Uint8Array) {
    this.#network = network;
    this.exporter = new Uint8Array(exporter);
    network.sockets.add(this);
  }

  listen(events: TlsSocketEvents): void {
    this.#events = events;
  }

  write(data: Uint8Array): void {
    const network = this.#network;
    const copy = new Uint8Array(data);
    this.bufferedBytes += copy.length;
    this.#isStuck ||= copy.length > network.writeBytesMax;
    if (this.#isStuck) return;
    network.time.defer(() => {
      const { other } = this;
      if (network.isSilent || other === undefined || !network.sockets.has(other)) return;
      network.bytesCarried += copy.length;
      this.bufferedBytes -= copy.length;
      other.#events?.onData(copy);
      if (this.bufferedBytes === 0) this.#events?.onDrained();
      network.onCarried();
    });
  }

  close(): void {
    const network = this.#network;
    if (!network.sockets.delete(this)) return;
    network.time.defer(() => {
      this.#events?.onClose();
      if (!network.isSilent) this.other?.close();
    });
  }
}
