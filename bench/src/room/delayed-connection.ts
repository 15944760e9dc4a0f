// Gives a connection to a server on loopback the round trip of a distant one.
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { LOOPBACK } from '../signal/loopback.ts';

/** `delayMs` is for one direction. The client's first bytes also wait a round trip, as they do for TCP's handshake. */
export function carryDelayed(client: Socket, port: number, delayMs: number): void {
  const server = connect(port, LOOPBACK);
  carry(client, server, delayMs, performance.now() + 2 * delayMs);
  carry(server, client, delayMs, 0);
}

function carry(from: Socket, to: Socket, delayMs: number, notBeforeMs: number): void {
  let queue = Promise.resolve();
  const later = (step: () => void) => {
    const dueMs = Math.max(performance.now(), notBeforeMs) + delayMs;
    queue = queue.then(async () => {
      if (dueMs > performance.now()) await sleep(dueMs - performance.now());
      step();
    });
  };
  from.setNoDelay();
  from.on('data', (chunk) => later(() => to.write(chunk)));
  from.on('close', () => later(() => to.end()));
  from.on('error', () => to.destroy());
}
