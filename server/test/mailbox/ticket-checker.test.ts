import { createPrivateKey, randomBytes, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { encodeCbor } from '@rockpool/protocol';
import { encodeMailboxTicket } from '@rockpool/protocol/mailbox';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { TicketChecker } from '../../src/mailbox/ticket-checker.ts';
import { deriveKeyPair } from '../../src/push/seals.ts';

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

t.test('[BOX-1] tickets of a replaced key end, although nobody shows a new one', async (t) => {
  let pair = deriveKeyPair(randomBytes(32), 'ticket');
  const server = createServer((_, response) => response.end(encodeCbor({ v: 1, key: pair.point })));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const nodes = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const checker = new TicketChecker({ nodes, log: { info() {}, warn() {} }, nowMs: () => 0 });
  t.teardown(checker.follow(10));
  const [id, key] = [new Uint8Array(32), createPrivateKey({ key: pair.jwk, format: 'jwk' })];
  const ticket = encodeMailboxTicket(
    { v: 1, user: id, device: id, pool: id, owner: 0, expiry: 1000 },
    (message) => sign('sha256', message, { key, dsaEncoding: 'ieee-p1363' }),
  );
  t.ok(await checker.check(ticket));
  pair = deriveKeyPair(randomBytes(32), 'ticket');
  await until(async () => (await checker.check(ticket)) === undefined);
});
