// A device with an account and one without, and the steps that pair them.

import { type Bytes, decodePairingBody, type PairingBody } from '@rockpool/protocol';
import type { ClusterSocket } from './fake-cluster.ts';
import { type TestClient, TestWorld } from './test-client.ts';

/** A person with an account and a pool, and a device without an account. */
export async function withAccount(world = new TestWorld()) {
  const a = world.device().open(world.adminFragment);
  await a.createAccount();
  await a.createPool('Harbour');
  const n = world.device().open();
  await world.time.until('both are online', () =>
    [a, n].every(({ view }) => view.server.status === 'online'),
  );
  return { world, a, n };
}

export const stepOf = ({ view }: TestClient) => view.linking?.step;

/** Waits for the code that the new device shows. */
export async function waitForCode({ world }: { world: TestWorld }, n: TestClient) {
  await world.time.until('a code is shown', () => stepOf(n) === 'waiting');
  const { linking } = n.view;
  if (linking?.step !== 'waiting') throw new Error('the new device shows no code');
  return linking;
}

/** Pairs both until they show the digits. The two actions continue. */
export async function pairUntilDigits(
  place: Awaited<ReturnType<typeof withAccount>>,
  code?: string,
) {
  const { world, a, n } = place;
  const joining = n.rockpool.linkThisDevice();
  const shown = await waitForCode(place, n);
  const adding = a.rockpool.addDevice(code ?? shown.code);
  await world.time.until('both compare', () =>
    [a, n].every((client) => stepOf(client) === 'comparing'),
  );
  const digits = [a, n].map(({ view }) =>
    view.linking?.step === 'comparing' ? view.linking.digits : '',
  );
  return { joining, adding, digits };
}

/** Replaces pairing messages, to imitate a hostile server. */
export function rewriteBodies(
  world: TestWorld,
  rewrite: (body: PairingBody, to: ClusterSocket) => Bytes,
) {
  world.cluster.tamper = (frame, to) => {
    if (frame.type !== 'passed') return frame;
    const body = decodePairingBody(frame.body);
    return body.ok ? { ...frame, body: rewrite(body.value, to) } : frame;
  };
}

/** Adds a device to the account of `a`. */
export async function addDeviceTo(
  { world, a }: { world: TestWorld; a: TestClient },
  other: TestClient,
): Promise<TestClient> {
  await world.time.until('the new device is online', () => other.view.server.status === 'online');
  const { joining, adding } = await pairUntilDigits({ world, a, n: other });
  a.rockpool.answerDigits(true);
  other.rockpool.answerDigits(true);
  await a.succeeds(adding);
  await other.succeeds(joining);
  return other;
}
