// What lies between a device and the cluster in the mailbox bench: HTTPS in front of the cluster, and a slow link before that.
// It is a process of its own, so that it takes no time from the measured engine.
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { request } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { generate } from 'selfsigned';
import { serveCalls } from '../harness/serve-calls.ts';
import { LOOPBACK } from '../signal/loopback.ts';

const ONE_WAY_MS = 50;
/** 100 Mbit/s in each direction, for all connections together. */
const BYTES_PER_MS = 12_500;
/** A sender pauses while this much of the link's time is taken, as a full window would make it. */
const QUEUE_MS = 100;
const SOCKS_ACCEPTED = [Buffer.of(5, 0), Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0)];

export interface Link {
  readonly certificate: string;
  /** HTTPS over the slow link. `/plain` is the file; all other paths are the cluster's. */
  readonly slowPort: number;
  /** A SOCKS5 proxy for browsers. It leads to the cluster over the slow link, whatever it is asked for. */
  readonly socksPort: number;
}

/** When each direction has carried all that it has taken. */
const [up, down] = [{ freeMs: 0 }, { freeMs: 0 }];

serveCalls({
  async listen(argument) {
    const { port, file }: { port: number; file: string } = JSON.parse(argument);
    const { private: key, cert } = await generate([{ name: 'commonName', value: 'localhost' }], {
      keyType: 'ec',
      curve: 'P-256',
    });
    const https = createHttpsServer({ key, cert }, (incoming, answer) => {
      const { url: path, method } = incoming;
      if (path === '/plain') return void createReadStream(file).pipe(answer);
      const headers = { ...incoming.headers, host: `localhost:${port}` };
      const passed = request({ host: LOOPBACK, port, path, method, headers }, (answered) =>
        answered.pipe(answer.writeHead(answered.statusCode ?? 502, answered.headers)),
      );
      incoming.pipe(passed.on('error', () => answer.destroy()));
    });
    const fastPort = await listen(https);
    // Opening a connection takes a round trip. The cluster's own HTTP has no TLS, so a browser waits one more for that.
    const slowPort = await listen(createServer((socket) => joinSlowly(socket, fastPort, 1)));
    const socks = createServer((socket) => {
      const accept = ([answer, ...later]: readonly Buffer[]): void => {
        if (answer === undefined) joinSlowly(socket, port, 2);
        else
          socket.once('data', () => {
            socket.write(answer);
            accept(later);
          });
      };
      socket.on('error', () => socket.destroy());
      accept(SOCKS_ACCEPTED);
    });
    const link: Link = { certificate: cert, slowPort, socksPort: await listen(socks) };
    return JSON.stringify(link);
  },
});

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, LOOPBACK), 'listening');
  return (server.address() as AddressInfo).port;
}

function joinSlowly(near: Socket, port: number, roundTripsToOpen: number): void {
  const far = connect(port, LOOPBACK);
  carry(near, far, up, performance.now() + 2 * ONE_WAY_MS * roundTripsToOpen);
  carry(far, near, down, 0);
}

function carry(from: Socket, to: Socket, line: { freeMs: number }, openMs: number): void {
  let carried = Promise.resolve();
  const sleepUntil = (ms: number) =>
    ms > performance.now()
      ? new Promise((resolve) => setTimeout(resolve, ms - performance.now()))
      : undefined;
  const enqueue = (dueMs: number, pass: () => unknown) => {
    carried = carried.then(() => sleepUntil(dueMs)).then(() => void pass());
  };
  from.setNoDelay().on('error', () => to.destroy());
  from.on('close', () => enqueue(0, () => to.end()));
  from.on('data', (chunk: Buffer) => {
    line.freeMs = Math.max(line.freeMs, performance.now()) + chunk.length / BYTES_PER_MS;
    enqueue(Math.max(line.freeMs, openMs) + ONE_WAY_MS, () => to.write(chunk));
    const excessMs = line.freeMs - performance.now() - QUEUE_MS;
    if (excessMs <= 0) return;
    from.pause();
    setTimeout(() => from.resume(), excessMs);
  });
}
