// An endpoint of a TLS socket between two Node processes.
import { createHash, randomFillSync } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { generate } from 'selfsigned';
import { serveCalls } from '../harness/serve-calls.ts';
import { ReceiveBuffer } from './receive-buffer.ts';

const CHUNK_BYTES = 256 * 1024;
const HOST = 'localhost';

export interface TlsServer {
  readonly port: number;
  readonly certificate: string;
}

let sending: Buffer = Buffer.alloc(0);
let arriving = new ReceiveBuffer(0);
const connected = Promise.withResolvers<TLSSocket>();

serveCalls({
  async listen() {
    const { private: key, cert } = await generate([{ name: 'commonName', value: HOST }], {
      keyType: 'ec',
      curve: 'P-256',
    });
    const server = createServer({ key, cert, minVersion: 'TLSv1.3' }, connected.resolve);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    return JSON.stringify({ port, certificate: cert } satisfies TlsServer);
  },
  async connect(meeting) {
    const { port, certificate }: TlsServer = JSON.parse(meeting);
    const socket = connect({ host: '127.0.0.1', port, ca: certificate, servername: HOST });
    await once(socket, 'secureConnect');
    socket.on('data', () => send(socket));
    return '';
  },
  createData(bytes) {
    sending = randomFillSync(Buffer.allocUnsafe(Number(bytes)));
    return createHash('sha256').update(sending).digest('hex');
  },
  async expect(bytes) {
    const socket = await connected.promise;
    arriving = new ReceiveBuffer(Number(bytes));
    socket.removeAllListeners('data').on('data', (chunk) => arriving.add(chunk));
    return '';
  },
  async receive() {
    const socket = await connected.promise;
    return `${await arriving.timed(() => socket.write('begin'))}`;
  },
  digest: () => arriving.digest(),
});

async function send(socket: TLSSocket): Promise<void> {
  for (let at = 0; at < sending.length; at += CHUNK_BYTES) {
    const hasSpace = socket.write(sending.subarray(at, at + CHUNK_BYTES));
    if (!hasSpace) await once(socket, 'drain');
  }
}
