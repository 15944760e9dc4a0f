/*
 * Opens one socket for each address of this machine. An answer must be sent from the address that received the
 * request (RFC 8489, 6.3.1.2). With one socket for all addresses, Node does not tell which address that was. The list
 * of addresses is read again at intervals, because it can change.
 */

import type { Socket } from 'node:dgram';
import { networkInterfaces } from 'node:os';
import { NUMBERS_INTERFACES } from '@rockpool/system/abilities';

const ADDRESSES_MAX = 1_024;
export const REFRESH_INTERVAL_MS = 10_000;

/** Called for every socket that is opened, now or later, and for every address that cannot be bound. */
export interface SocketListener {
  opened(socket: Socket): void;
  failed(error: Error): void;
}

export interface AddressSocketsOptions {
  /** 0: the system chooses a port for the first address, and the others use the same one. */
  readonly port: number;
  bind(address: string, port: number): Promise<Socket>;
  /** Returns the machine's current addresses. */
  addresses(): readonly string[];
  readonly refreshIntervalMs: number;
}

export class AddressSockets {
  readonly #options: AddressSocketsOptions;
  readonly #sockets = new Map<string, Socket>();
  readonly #timer: NodeJS.Timeout;
  #refreshing: Promise<readonly Error[]> | undefined;
  #listener: SocketListener | undefined;
  port: number;

  /** Rejects if one of the addresses cannot be bound. */
  static async open(options: AddressSocketsOptions): Promise<AddressSockets> {
    const opened = new AddressSockets(options);
    const [failure] = await opened.#refresh();
    const missing = Object.assign(new Error('this machine has no address to listen on'), {
      code: 'EADDRNOTAVAIL',
    });
    if (failure === undefined && opened.#sockets.size > 0) return opened;
    await opened.close();
    throw failure ?? missing;
  }

  private constructor(options: AddressSocketsOptions) {
    this.#options = options;
    this.port = options.port;
    this.#timer = setInterval(
      () => void this.#refreshUnlessRunning(),
      options.refreshIntervalMs,
    ).unref();
  }

  use(listener: SocketListener): void {
    this.#listener = listener;
    for (const socket of this.#sockets.values()) listener.opened(socket);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#refreshing;
    await Promise.all([...this.#sockets.values()].map(closeSocket));
    this.#sockets.clear();
  }

  async #refreshUnlessRunning(): Promise<void> {
    if (this.#refreshing !== undefined) return;
    for (const error of await this.#refresh()) this.#listener?.failed(error);
  }

  async #refresh(): Promise<readonly Error[]> {
    this.#refreshing = this.#updateSockets(this.#options.addresses().slice(0, ADDRESSES_MAX));
    const failures = await this.#refreshing;
    this.#refreshing = undefined;
    return failures;
  }

  async #updateSockets(addresses: readonly string[]): Promise<readonly Error[]> {
    const failures: Error[] = [];
    for (const [address, socket] of this.#sockets) {
      if (addresses.includes(address)) continue;
      this.#sockets.delete(address);
      await closeSocket(socket);
    }
    for (const address of addresses) {
      if (this.#sockets.has(address)) continue;
      try {
        const socket = await this.#options.bind(address, this.port);
        this.port = socket.address().port;
        this.#sockets.set(address, socket);
        this.#listener?.opened(socket);
      } catch (error) {
        // A new IPv6 address is unavailable until duplicate address detection has ended (RFC 4862). It is tried again
        // later.
        if (!(error instanceof Error)) throw error;
        if (!('code' in error && error.code === 'EADDRNOTAVAIL')) failures.push(error);
      }
    }
    return failures;
  }
}

export function closeSocket(socket: Socket): Promise<void> {
  return new Promise((resolve) => socket.close(() => resolve()));
}

/** The machine's addresses of one family. Link-local addresses include their interface, which is needed to bind them. */
export function localAddresses(family: 'IPv4' | 'IPv6'): readonly string[] {
  return Object.entries(networkInterfaces()).flatMap(([name, found = []]) => {
    return found.flatMap((each) => {
      if (each.family !== family) return [];
      if (each.family === 'IPv4' || each.scopeid === 0) return [each.address];
      return [`${each.address}%${NUMBERS_INTERFACES ? each.scopeid : name}`];
    });
  });
}
