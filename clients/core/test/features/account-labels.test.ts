import t from 'tap';
import { act, restart } from '../../testing/conversation.ts';
import { stopAll, twoInAPool } from '../../testing/index.ts';
import { furtherDevice } from '../../testing/own-devices.ts';

const ID = '3f08a1c2d4e5f607';
const LABEL = 'Ben from the choir';

t.test('a label reaches the devices of its author, and neither a member nor a node', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await act(a, (rockpool) => rockpool.labelAccount(ID, ` ${LABEL}\n`));
  const further = await furtherDevice(placeA);
  await a.until('it has come', () => further.client.view.me?.accountLabels !== undefined);
  const phone = await restart(further.client, further.place);
  t.same(phone.view.me?.accountLabels, { [ID]: LABEL });
  t.equal(b.view.me?.accountLabels, undefined);
  t.notOk(Buffer.concat(world.cluster.seen).includes(LABEL));
  for (const [id, label] of [
    ['a/b', LABEL],
    [ID, 'x'.repeat(101)],
  ] as const) {
    t.match(await world.time.settled(a.rockpool.labelAccount(id, label)), {
      error: { code: 'ACTION_INPUT' },
    });
  }
  await act(phone, (rockpool) => rockpool.labelAccount(ID, ''));
  await a.until('it is removed', () => a.view.me?.accountLabels === undefined);
  await stopAll(a, b, phone);
});
