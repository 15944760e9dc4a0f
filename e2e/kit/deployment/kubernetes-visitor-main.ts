// Runs beside the cluster of deploy/lab-kubernetes, and fails unless STUN and the nodes see the true addresses of visitors.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { stunReturnsOurPort } from '../servers/stun-request.ts';

const HOST = 'pool.example.org';
/** More than three nodes together take from one address in a minute (GW-10). */
const TRIES_MAX = 2_000;
const ca = readFileSync(`${process.env['LAB_TLS']}/tls.crt`);
const agent = new Agent({ ca, keepAlive: true });

/** Asks for a socket, as far as the rate limit. Resolves to whether that has refused it. */
async function isLimited(localAddress: string, claimed: string): Promise<boolean> {
  const headers = { origin: `https://${HOST}`, 'x-forwarded-for': claimed };
  const [answer] = await once(
    get({ host: HOST, path: '/n/rockpool-1/ws', agent, localAddress, headers }),
    'response',
  );
  answer.resume();
  return answer.statusCode === 429;
}

assert.ok(await stunReturnsOurPort('stun.example.org', 3478));

// Nodes do not trust loopback in the chart, so these two addresses count as those of visitors.
let refusedInTurn = 0;
for (let tries = 0; refusedInTurn < 6; tries += 1) {
  assert.ok(tries < TRIES_MAX, 'a visitor escaped the limit by claiming other addresses');
  const claimed = `203.0.113.${tries % 250}`;
  refusedInTurn = (await isLimited('127.0.0.2', claimed)) ? refusedInTurn + 1 : 0;
}
assert.ok(!(await isLimited('127.0.0.3', '127.0.0.2')), 'two visitors share one limit');
