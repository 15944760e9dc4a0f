// The tickets that a new device asks for before their pools have opened.

import type { Ref } from '@rockpool/protocol';
import t from 'tap';
import { ClosableScope } from '../../../src/base/scope.ts';
import { MailboxService } from '../../../src/mailbox/service.ts';
import { TestWorld } from '../../../testing/index.ts';

const refOf = (byte: number): Ref => [0, new Uint8Array(32).fill(byte)];

t.test('a lost connection leaves no unhandled failure for a pool that waits', async (t) => {
  const world = new TestWorld();
  const platform = world.device().platform();
  const asked: unknown[] = [];
  const request = async (frame: unknown) => {
    asked.push(frame);
    return 'offline';
  };
  const deps = { platform, openPools: new Map(), session: { online: false, request } };
  const scope = new ClosableScope(platform);
  const service = new MailboxService(deps as unknown as MailboxService['engine'], scope);
  const unopened = { isMember: true, isUnopened: true, needsListing: false, cursor: undefined };
  service.add({ ...unopened, ref: refOf(2), list: async () => {} });
  await t.rejects(service.ask(refOf(1), 'look', { v: 1 }), { message: /later/ });
  t.same(asked, [{ type: 'tickets', pools: [refOf(1), refOf(2)] }]);
  // An unhandled rejection would fail this test meanwhile.
  await world.time.pass(1_000);
  await scope.close();
});
