/*
 * The process that opens many sockets at once: crowd-main.ts OPTIONS. Each socket authenticates a device with a signature
 * over the node's nonce. Refused sockets are retried, as by clients. A socket that the node closes later ends the process.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { AUTH_TIMEOUT_MS, HELLO_TIMEOUT_MS } from '@rockpool/client-core/testing';
import { serveCalls } from '../harness/serve-calls.ts';
import { sourceAddress } from '../signal/loopback.ts';
import { readMembers } from '../signal/members.ts';
import { RockpoolSocket } from '../signal/rockpool-socket.ts';
import type { Arrival, CrowdOptions } from './crowd.ts';

const TRIES_MAX = 20;
const RETRY_MS_MAX = 1_000;
/** Between such steps this process sends its requests; otherwise the nodes would wait for it for seconds. */
const OPENED_PER_TURN = 500;
const PRESENCE_MAX_MS = 30_000;
const PRESENCE_CHECK_MS = 20;

const order: CrowdOptions = JSON.parse(process.argv[2] ?? '');
const { origin, members } = readMembers(order.membersPath);
/** With the number of devices that each one sees online. */
const sockets = new Map<RockpoolSocket, { online: number }>();
let retries = 0;
let slowestHelloMs = 0;

serveCalls({
  ready: () => '',
  arrive: async (count) => JSON.stringify(await openAll(Number(count))),
  cut: () => {
    for (const socket of sockets.keys()) socket.terminate();
    sockets.clear();
    return '';
  },
  untilAllSee: async (devices) => {
    const endMs = performance.now() + PRESENCE_MAX_MS;
    while (sockets.values().some(({ online }) => online !== Number(devices))) {
      if (performance.now() > endMs) throw new Error(`not all see ${devices} devices online`);
      await sleep(PRESENCE_CHECK_MS);
    }
    return '';
  },
});

async function openAll(count: number): Promise<Arrival> {
  const [first, startedMs] = [sockets.size, performance.now()];
  retries = 0;
  slowestHelloMs = 0;
  const opening: Promise<void>[] = [];
  while (opening.length < count) {
    if (opening.push(open(first + opening.length)) % OPENED_PER_TURN === 0) await nextTurn();
  }
  await Promise.all(opening);
  return { seconds: (performance.now() - startedMs) / 1000, retries, slowestHelloMs };
}

async function open(at: number): Promise<void> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await tryToOpen(at);
    } catch (error) {
      if (tries === TRIES_MAX) throw error;
      retries += 1;
      await sleep(Math.random() * RETRY_MS_MAX);
    }
  }
}

async function tryToOpen(at: number): Promise<void> {
  const member = members[at % members.length];
  const port = order.ports[at % order.ports.length];
  if (member === undefined || port === undefined)
    throw new Error('there are no members or no nodes');
  const startedMs = performance.now();
  const socket = await RockpoolSocket.open({ port, origin }, sourceAddress(at));
  const helloMs = performance.now() - startedMs;
  slowestHelloMs = Math.max(slowestHelloMs, helloMs);
  const seen = { online: 0 };
  socket.onPush = (frame) => {
    if (frame.type === 'online') seen.online += frame.devices.length;
    if (frame.type === 'onlineChanged') seen.online += frame.up.length - frame.down.length;
  };
  await socket.authenticate(member.user, member.device);
  const authMs = performance.now() - startedMs - helloMs;
  if (helloMs > HELLO_TIMEOUT_MS || authMs > AUTH_TIMEOUT_MS) retries += 1;
  if (order.watches) await socket.request({ type: 'watch', pools: [member.pool] });
  socket.onError = (reason) => {
    throw new Error(reason);
  };
  sockets.set(socket, seen);
}
