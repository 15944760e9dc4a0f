// Two other machines of a cluster are plain servers on addresses of their own; a third address answers nobody.
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import t, { type Test } from 'tap';
import { openNeighbours } from '../src/neighbours/neighbours.ts';

const HOST = 'pool.example.org';
const CHALLENGE = '/.well-known/acme-challenge/token';

interface Machine {
  ready: boolean;
  /** What it answers to an authority; undefined if another machine has asked for the certificate. */
  answer?: string;
  readonly asked: string[];
}

async function openMachine(t: Test, address: string, port: number) {
  const machine: Machine = { ready: true, asked: [] };
  const server = createServer(({ url = '', headers }, response) => {
    machine.asked.push(`${headers.host}${url}`);
    if (url === CHALLENGE) {
      response.writeHead(machine.answer === undefined ? 404 : 200).end(machine.answer);
    } else if (url === '/n/2/readyz') response.writeHead(machine.ready ? 200 : 503).end();
    else response.writeHead(url.startsWith('/n/2/') ? 200 : 502).end(`${address} ${url}`);
  });
  server.on('upgrade', ({ url, headers }, socket) => {
    socket.on('error', () => {});
    const lines = ['HTTP/1.1 101 Switching Protocols', 'connection: Upgrade', 'upgrade: websocket'];
    socket.write(
      `${lines.join('\r\n')}\r\nvisitor: ${headers['rockpool-visitor']}\r\nfrom: ${url}\r\n\r\n`,
    );
  });
  server.listen(port, address);
  await once(server, 'listening');
  t.teardown(() => {
    server.closeAllConnections();
    server.close();
  });
  return { machine, port: (server.address() as AddressInfo).port };
}

async function open(t: Test) {
  const second = await openMachine(t, '127.0.0.2', 0);
  const third = await openMachine(t, '127.0.0.3', second.port);
  const neighbours = await openNeighbours({
    host: HOST,
    scheme: 'http',
    port: second.port,
    plainPort: second.port,
    listenPort: 0,
    addressesOf: async () => ['127.0.0.2', '127.0.0.3', '127.0.0.4'],
  });
  t.teardown(() => neighbours.close());
  const ask = (path: string, headers: Record<string, string> = {}) => {
    return fetch(`http://127.0.0.1:${neighbours.port}${path}`, { headers });
  };
  return { second: second.machine, third: third.machine, ask, port: neighbours.port };
}

t.test(
  'visitors reach a ready node of another machine, and the next one after its end',
  async (t) => {
    const { second, third, ask, port } = await open(t);
    third.ready = false;
    t.equal(await (await ask('/a?b=c')).text(), '127.0.0.2 /n/2/a?b=c');
    t.equal(await (await ask('/')).text(), '127.0.0.2 /n/2/');
    t.ok(
      second.asked.includes(`127.0.0.1:${port}/n/2/`),
      'with the host name that the visitor sent',
    );
    const headers = { connection: 'Upgrade', upgrade: 'websocket' };
    const [answer, socket] = await once(
      request({ host: '127.0.0.1', port, path: '/ws', headers }).end(),
      'upgrade',
    );
    t.equal(answer.headers.from, '/n/2/ws');
    socket.destroy();
  },
);

t.test('[GW-26] the other machine learns who the visitor is, whatever they claim', async (t) => {
  const { port } = await open(t);
  const claims = { connection: 'Upgrade', upgrade: 'websocket', 'rockpool-visitor': '192.0.2.66' };
  const headers = { ...claims, 'x-forwarded-for': '203.0.113.9' };
  const asked = request({ host: '127.0.0.1', port, path: '/ws', headers }).end();
  const [answer, socket] = await once(asked, 'upgrade');
  t.equal(answer.headers.visitor, '203.0.113.9');
  socket.destroy();
});

t.test('the reverse proxy learns that no machine has a ready node', async (t) => {
  const { second, third, ask } = await open(t);
  second.ready = false;
  third.ready = false;
  const answer = await ask('/');
  t.equal(answer.status, 503);
  t.equal(answer.headers.get('rockpool-neighbours'), 'none');
  third.ready = true;
  t.equal(await (await ask('/')).text(), '127.0.0.3 /n/2/');
});

t.test(
  'an authority gets the answer of the machine that has asked for a certificate',
  async (t) => {
    const { second, third, ask } = await open(t);
    t.equal((await ask(CHALLENGE)).status, 404);
    third.answer = 'token.thumbprint';
    t.equal(await (await ask(CHALLENGE)).text(), 'token.thumbprint');
    const before = second.asked.length;
    t.equal((await ask(CHALLENGE, { 'rockpool-asked': 'yes' })).status, 404);
    t.equal(second.asked.length, before, 'a question of another machine is not passed on again');
    third.answer = 'x'.repeat(2_000);
    t.equal((await ask(CHALLENGE)).status, 404, 'a long answer is none of an authority');
  },
);
