import t from 'tap';
import { TurnServers } from '../../src/net/paths/relays.ts';
import { scopeOn } from '../../testing/scope-on.ts';
import { VirtualTime } from '../../testing/virtual-time.ts';

t.test('an engine that stops while it asks for relays does not ask again', async (t) => {
  const clock = new VirtualTime();
  let requests = 0;
  const scope = scopeOn(clock);
  const relays = new TurnServers({
    scope,
    nowMs: () => clock.nowMs(),
    ask: async () => {
      requests += 1;
      return 'offline';
    },
    isUsable: () => true,
    onRelays: () => {},
  });
  void relays.refresh();
  void scope.close();
  await clock.pass(600_000);
  t.equal(requests, 1);
});
