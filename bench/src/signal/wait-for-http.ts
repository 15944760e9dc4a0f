// Waits until a server responds to HTTP requests, which all contestants support in addition to WebSockets.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../harness/child.ts';

const READY_MAX_MS = 180_000;
const RETRY_MS = 50;

/** If the server ends or does not become ready in time, stops it and rejects. */
export async function waitForHttp(
  server: Child,
  url: string,
  ready: (answer: Response) => boolean = () => true,
): Promise<void> {
  const deadlineMs = performance.now() + READY_MAX_MS;
  while (server.running && performance.now() < deadlineMs) {
    const answer = await fetch(url).catch(() => undefined);
    await answer?.body?.cancel();
    if (answer !== undefined && ready(answer)) return;
    await sleep(RETRY_MS);
  }
  await server.stop();
  throw new Error(`the server does not become ready\n${server.lastOutput}`);
}
