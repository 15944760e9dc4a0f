// Forwards datagrams between the native library and a TURN server, for a connection that hides this machine's address.
// The library would also send connectivity checks directly to the other side's addresses, and so reveal this machine's
// address. The library is therefore bound to loopback, from which no packet can leave the machine, and uses this proxy
// as its TURN server.

import { createSocket, type Socket } from 'node:dgram';
import { lookup } from 'node:dns';
import { isIP } from 'node:net';
import { AllocateResponses } from './allocate-responses.ts';

export const LOOPBACK = '127.0.0.1';

export class TurnProxy {
  readonly port: number;
  readonly #librarySocket: Socket;
  #serverSocket: Socket | undefined;
  /** This is the port of the first sender, which is the library. */
  #libraryPort: number | undefined;
  readonly #responses = new AllocateResponses();
  #closed = false;

  /** The proxy opens immediately. Datagrams are dropped until the server's name is resolved, and the library retransmits them. */
  constructor(host: string, port: number) {
    // Without this custom `lookup`, Node would bind in a later event loop turn, and the port would not be known yet.
    this.#librarySocket = createSocket({
      type: 'udp4',
      lookup: (name, _options, done) => done(null, name, 4),
    });
    this.#librarySocket.on('error', () => this.close());
    this.#librarySocket.bind(0, LOOPBACK);
    this.port = this.#librarySocket.address().port;
    this.#librarySocket.on('message', (datagram, from) => {
      if (from.address !== LOOPBACK) return;
      this.#libraryPort ??= from.port;
      if (from.port !== this.#libraryPort || this.#serverSocket === undefined) return;
      this.#responses.onSent(datagram);
      this.#serverSocket.send(datagram);
    });
    lookup(host, (error, address) => {
      if (error === null && !this.#closed) this.#connect(address, port);
    });
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#librarySocket.close();
    this.#serverSocket?.close();
  }

  #connect(address: string, port: number): void {
    const serverSocket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4');
    // Socket errors are ignored, because the library times out if no server listens at the address.
    serverSocket.on('error', () => {});
    serverSocket.on('message', (datagram) => {
      if (this.#closed || this.#libraryPort === undefined) return;
      if (!this.#responses.accepts(datagram)) return;
      this.#librarySocket.send(datagram, this.#libraryPort, LOOPBACK);
    });
    serverSocket.connect(port, address, () => {
      if (this.#closed) serverSocket.close();
      else this.#serverSocket = serverSocket;
    });
  }
}
