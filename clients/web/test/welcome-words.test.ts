import type { Arrival, ClientView } from '@rockpool/client-core';
import t from 'tap';
import { welcomeWords } from '../src/features/account/welcome/welcome-words.ts';

const view: ClientView = {
  stage: 'signedOut',
  capabilities: { usable: true, thisDevice: true, phone: true, securityKey: true },
  arrival: { kind: 'none' },
  server: { status: 'online', node: '1', nodes: [], unclaimed: false },
  pools: [],
  notices: [],
};

t.test("an operator's link on servers with accounts greets a newcomer", async (t) => {
  const { title, lead } = welcomeWords({ ...view, arrival: { kind: 'firstAdmin' } });
  t.equal(title, 'Create your account');
  t.match(lead, /already created yours with it, sign in/);
});

t.test('a device whose sign-in ended says so, and that its messages are kept', async (t) => {
  const arrivals: readonly Arrival[] = [{ kind: 'none' }, { kind: 'invite', poolId: 'p1' }];
  for (const arrival of arrivals) {
    const { lead } = welcomeWords({ ...view, arrival, signInEndedMs: 1 });
    t.match(lead, /sign-in of this device has ended.* messages and files are kept/);
    t.notMatch(welcomeWords({ ...view, arrival }).lead, /has ended/);
  }
});
