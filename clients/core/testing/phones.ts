// People whose phones get pushes, and are closed most of the time.

import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import { threeApart, visit } from './apart.ts';
import type { TestClient, TestDevice } from './test-client.ts';

/** Resolves with a function that returns the pushes which nodes have taken for this browser. */
export async function subscribe(client: TestClient) {
  const browser = createTestSubscription(`https://push.example/send/${client.view.me?.deviceId}`);
  const { endpoint, key, auth } = browser;
  await client.succeeds(client.rockpool.setPushSubscription({ endpoint, key, auth, zone: 'UTC' }));
  return () =>
    client.world.cluster.notify.pushes
      .filter((it) => it.endpoint === endpoint)
      .map(({ body, rules }) => ({ ...decodePush(browser.decrypt(body)), rules }));
}

/** Ben and Cy have phones, whose pools sleep, and are never online together. */
export async function apart(rules = {}) {
  const three = await threeApart(rules);
  const introduce = (place: TestDevice, name: string) =>
    visit(Object.assign(place, { poolsSleep: true }), async (it) => {
      await it.succeeds(it.rockpool.renameMe(name, 0));
      return subscribe(it);
    });
  const [toBen, toCy] = [await introduce(three.b, 'Ben'), await introduce(three.c, 'Cy')];
  return { ...three, toBen, toCy };
}
