import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import t from 'tap';
import { TicketChecker } from '../../src/mailbox/ticket-checker.ts';

t.test('a node that gives no key is warned of only once it has had time to start', async (t) => {
  const server = createServer((_request, response) => response.writeHead(503).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const node = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const warnings: object[] = [];
  let nowMs = 0;
  const log = { info() {}, warn: (details: object) => void warnings.push(details) };
  const checker = new TicketChecker({ nodes: [node], log, nowMs: () => nowMs });
  t.equal(await checker.hasKey(), false);
  t.same(warnings, []);
  nowMs = 61_000;
  await new Promise(setImmediate);
  await checker.hasKey();
  t.match(warnings, [{ node, reason: /status 503/ }]);
});
