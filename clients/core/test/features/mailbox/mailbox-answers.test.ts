import { decodeCbor, encodeCbor } from '@rockpool/protocol';
import { MAILBOX_RANGES_MAX, MAILBOX_STREAMS_MAX } from '@rockpool/protocol/limits';
import { MAILBOX_REQUESTS } from '@rockpool/protocol/mailbox';
import t from 'tap';
import { textsAt, threeApart, visit } from '../../../testing/apart.ts';
import { say } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import type { FakeMailbox } from '../../../testing/fake-mailbox.ts';

// A backup would deliver what the mailbox fails to, and so hide its faults.
withoutDefaults(t);

/** Adds streams with so many ranges each to the answers that list a whole box. */
function pad(mailbox: FakeMailbox, count: number, each: number): void {
  const ranges = Array.from({ length: each }, (_, at) => [2 * at, 2 * at + 1]);
  const more = Array.from({ length: count }, (_, at) => {
    const name = Uint8Array.of(at >> 8, at);
    return { account: new Uint8Array(32), kind: 'file', name, ranges, version: 1 };
  });
  const port = Object.getPrototypeOf(mailbox).port.bind(mailbox) as FakeMailbox['port'];
  mailbox.port = (isReachable) => ({
    send(request) {
      const exchange = port(isReachable).send(request);
      const answer = exchange.answer.then((it) => {
        const look = it && decodeCbor(it.body, MAILBOX_REQUESTS.look.answer, it.body.length);
        if (it === undefined || !look?.ok || look.value.whole === 0) return it;
        const streams = [...look.value.streams, ...more];
        return { ...it, body: encodeCbor({ ...look.value, streams }) };
      });
      return { ...exchange, answer };
    },
  });
}

t.test('[ENC-3] the list of a full box is read, but none with more ranges', async (t) => {
  const { mailbox, a, b } = await threeApart();
  await visit(a, (client) => say(client, 'Hello'));
  // After a restart the mailbox lists all, also for a device that has stored its cursor.
  mailbox.restore(mailbox.disk);
  pad(mailbox, 1100, MAILBOX_RANGES_MAX);
  t.same(await textsAt(b), []);
  pad(mailbox, MAILBOX_STREAMS_MAX - 100, 13);
  t.same(await textsAt(b), ['Hello']);
});
