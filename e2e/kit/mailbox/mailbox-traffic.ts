// Records what pages and the mailbox send each other, in both directions.
import type { Request } from 'playwright-core';
import type { Person } from '../person.ts';

/** A page delays a receipt by up to a second. The rest is for signing and sealing it on a busy machine. */
const QUIET_MS = 3_000;

export function recordTraffic(people: readonly Person[]) {
  const bodies: Buffer[] = [];
  const lastMs = new Map<Person, number>();
  /** The requests without an answer, except those in which a page waits for news. */
  const running = new Set<Request>();
  for (const person of people) {
    const isToMailbox = (request: Request) =>
      new URL(request.url()).pathname.startsWith('/mailbox');
    person.page.on('request', (request) => {
      if (!isToMailbox(request)) return;
      lastMs.set(person, performance.now());
      if (!request.url().endsWith('/wait')) running.add(request);
      const head = Buffer.from(request.url() + JSON.stringify(request.headers()));
      bodies.push(head, request.postDataBuffer() ?? Buffer.alloc(0));
    });
    person.page.on('requestfinished', (request) => running.delete(request));
    person.page.on('requestfailed', (request) => running.delete(request));
    person.page.on('framenavigated', (frame) => frame.url() === 'about:blank' && running.clear());
    person.page.on('response', async (response) => {
      if (!isToMailbox(response.request())) return;
      lastMs.set(person, performance.now());
      // The body is gone if the page has been closed meanwhile.
      bodies.push(await response.body().catch(() => Buffer.alloc(0)));
    });
  }
  return {
    bodies,
    /** No screen says that a receipt or a key has been left, so this waits as a person does who looks at the page for a moment. */
    async isQuiet(person: Person, quietMs = QUIET_MS): Promise<void> {
      lastMs.set(person, performance.now());
      const leftMs = () => (lastMs.get(person) ?? 0) + quietMs - performance.now();
      // The page's own timer is used, because on a busy machine it is as late as those for which this waits.
      const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
      while (leftMs() > 0 || running.size > 0)
        await person.page.evaluate(pause, Math.max(100, leftMs()));
    },
  };
}
