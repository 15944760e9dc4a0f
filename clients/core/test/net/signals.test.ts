// A client sends signals without waiting for answers, and still notices refusals and a silent node.
import t from 'tap';
import {
  REQUESTS_PENDING_MAX,
  SIGNAL_REFUSAL_MS,
  SIGNAL_SILENCE_MS,
} from '../../src/net/limits.ts';
import { openNodeConnection } from '../../src/net/session/open-node-connection.ts';
import { fakeSockets } from '../../testing/fake-sockets.ts';
import { TestWorld } from '../../testing/index.ts';

const id = new Uint8Array(32);
const SIGNAL = { type: 'signal', pool: [0, id], to: id, body: id } as const;

async function connected() {
  const { time, cluster } = new TestWorld();
  const opened = openNodeConnection({ clock: time, sockets: fakeSockets(cluster, {}) });
  await time.pass(1);
  return { time, cluster, connection: (await opened)! };
}

t.test('[HUB-14] the sender of a signal learns of its refusal', async (t) => {
  const { time, connection } = await connected();
  const answer = connection.request(SIGNAL);
  await time.pass(SIGNAL_REFUSAL_MS);
  t.match(await answer, { code: 'AUTH_REQUIRED' });
});

t.test('[HUB-14] unanswered signals cause one ping, and a silent node is left', async (t) => {
  const { time, cluster, connection } = await connected();
  let pongs = 0;
  cluster.tamper = (frame) => (frame.type === 'pong' && ++pongs === 1 ? frame : undefined);
  const sent = Array.from({ length: 2 * REQUESTS_PENDING_MAX }, () => connection.request(SIGNAL));
  await time.pass(SIGNAL_REFUSAL_MS + SIGNAL_SILENCE_MS);
  t.same([pongs, connection.ended], [1, false]);
  t.match(await sent.at(-1), { ok: true });
  void connection.request(SIGNAL);
  await time.pass(SIGNAL_REFUSAL_MS + SIGNAL_SILENCE_MS);
  t.ok(connection.ended);
});
