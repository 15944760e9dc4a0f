// A server that listens on all addresses of a machine. Like a NAT, the client's socket accepts answers only from the
// address that it sent the request to.

import { until } from '@rockpool/system/testing';
import t from 'tap';
import { platformHasBatches } from '../src/batched/libc.ts';
import { portableUdp } from '../src/portable-udp.ts';
import { probeStun } from '../src/probe.ts';
import { STUN_LIMITS, startStunServer } from '../src/server.ts';
import { limiterMemory } from '../src/source-limiter.ts';

const REFRESH_INTERVAL_MS = 5;
const TIMEOUT_MS = 2_000;

async function ask(host: string, port: number): Promise<string> {
  const answer = await probeStun({ host, port, timeoutMs: TIMEOUT_MS });
  return answer.ok ? 'answered' : answer.code;
}

if (platformHasBatches()) {
  t.test(
    '[STUN-20] with batches, an answer comes from the address that the request was sent to',
    async (t) => {
      const server = await startStunServer({ port: 0 });
      t.teardown(() => server.close());
      t.ok(server.batched);
      for (const host of ['127.0.0.1', '127.0.0.2', '127.9.9.9', '::1']) {
        t.equal(await ask(host, server.port), 'answered', host);
      }
    },
  );
}

/**
 * Only Linux accepts every address in 127.0.0.0/8; elsewhere the second address of the loopback interface is the IPv6
 * one.
 */
const ADDRESSES = process.platform === 'linux' ? ['127.0.0.1', '127.0.0.2'] : ['127.0.0.1'];

t.test(
  '[STUN-20] without batches, each address has a socket, also one that is added later',
  async (t) => {
    const there = new Set(ADDRESSES);
    const transport = portableUdp(
      (family) => (family === 'IPv4' ? [...there] : ['::1']),
      REFRESH_INTERVAL_MS,
    );
    const ipv4 = await transport.bind('0.0.0.0', 0, false);
    const ipv6 = await transport.bind('::', ipv4.port, false);
    const limit = STUN_LIMITS;
    const logger = { warn: (fields: object) => t.comment(fields) };
    const options = {
      natDiscovery: false,
      limit,
      limiterMemory: limiterMemory(limit),
      logger,
    };
    const service = await transport.serve([ipv4, ipv6], options);
    t.teardown(() => service.close());
    const { port } = ipv4;
    for (const host of [...there, '::1']) t.equal(await ask(host, port), 'answered', host);
    if (process.platform !== 'linux') return;
    t.equal(await ask('127.0.0.3', port), 'STUN_UNREACHABLE');
    there.add('127.0.0.3');
    await until(async () => (await ask('127.0.0.3', port)) === 'answered');
    there.delete('127.0.0.2');
    await until(async () => (await ask('127.0.0.2', port)) !== 'answered');
    t.equal(await ask('127.0.0.1', port), 'answered', 'the other sockets stay open');
  },
);

t.test('[STUN-12] without batches, a port that is in use on one address is refused', async (t) => {
  const transport = portableUdp(() => ADDRESSES, REFRESH_INTERVAL_MS);
  const taken = await transport.bind(ADDRESSES.at(-1) ?? '', 0, false);
  t.teardown(() => taken.close());
  await t.rejects(transport.bind('0.0.0.0', taken.port, false), { code: 'EADDRINUSE' });
  const nowhere = portableUdp(() => [], REFRESH_INTERVAL_MS);
  await t.rejects(nowhere.bind('::', 0, false), { code: 'EADDRNOTAVAIL' });
});
