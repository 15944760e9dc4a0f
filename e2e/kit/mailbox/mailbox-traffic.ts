// Records what pages and the mailbox send each other, in both directions.
import type { Request } from 'playwright-core';
import { advance, allowAdvancing, STEP_MS } from '../browser/page-time.ts';
import type { Person } from '../person.ts';
import { becomes } from '../waiting.ts';

/** A page delays a receipt by up to a second. The rest is for the timers that follow it. */
const QUIET_MS = 3_000;

export async function recordTraffic(people: readonly Person[]) {
  const bodies: Buffer[] = [];
  /** For how long, by its own clock, each page has exchanged nothing. */
  const silentMs = new Map<Person, number>();
  /** The requests without an answer, except those in which a page waits for changes. */
  const running = new Set<Request>();
  for (const person of people) {
    await allowAdvancing(person.page);
    const isToMailbox = (request: Request) =>
      new URL(request.url()).pathname.startsWith('/mailbox');
    person.page.on('request', (request) => {
      if (!isToMailbox(request)) return;
      silentMs.set(person, 0);
      if (!request.url().endsWith('/wait')) running.add(request);
      const head = Buffer.from(request.url() + JSON.stringify(request.headers()));
      bodies.push(head, request.postDataBuffer() ?? Buffer.alloc(0));
    });
    person.page.on('requestfinished', (request) => running.delete(request));
    person.page.on('requestfailed', (request) => running.delete(request));
    person.page.on('framenavigated', (frame) => frame.url() === 'about:blank' && running.clear());
    person.page.on('response', async (response) => {
      if (!isToMailbox(response.request())) return;
      silentMs.set(person, 0);
      // The body is gone if the page has been closed meanwhile.
      bodies.push(await response.body().catch(() => Buffer.alloc(0)));
    });
  }
  return {
    bodies,
    /** No screen says that a receipt or a key has been uploaded, so the moment passes for which a person looks at the page. */
    async isQuiet(person: Person, quietMs = QUIET_MS): Promise<void> {
      silentMs.set(person, 0);
      while ((silentMs.get(person) ?? 0) < quietMs) {
        silentMs.set(person, (silentMs.get(person) ?? 0) + STEP_MS);
        await advance(person.page, STEP_MS);
        await becomes(() => running.size, 0);
      }
    },
  };
}
