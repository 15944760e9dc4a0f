// Further devices of a person, and what their own pool shows.

import type { Platform, PoolView } from '../src/index.ts';
import type { TestClient, TestDevice } from './test-client.ts';

/** Signs in on a new device with the passkey of `first`. */
export async function furtherDevice(
  first: TestDevice,
  kind: Platform['deviceKind'] = 'browser',
  name?: string,
): Promise<{ readonly place: TestDevice; readonly client: TestClient }> {
  const place = first.world.device(first.authenticator);
  place.kind = kind;
  place.deviceName = name;
  const client = place.open();
  await client.succeeds(client.rockpool.signIn());
  return { place, client };
}

export function textsOf(pool: PoolView | undefined): readonly string[] {
  return (pool?.entries ?? []).flatMap((entry) => (entry.kind === 'text' ? [entry.text] : []));
}

/** Opens a device again, and waits until it shows its pools. */
export async function reopen(place: TestDevice): Promise<TestClient> {
  const client = place.open();
  await client.until('it has started', () => client.view.stage === 'signedIn');
  return client;
}

export async function stopAll(...clients: readonly TestClient[]): Promise<void> {
  for (const client of clients) await client.stop();
}

/** Signs in for an hour with the passkey of this device. */
export async function borrowedComputer({ world, authenticator }: TestDevice): Promise<TestClient> {
  const client = world.device(authenticator).open();
  await client.succeeds(client.rockpool.signIn(3_600_000));
  await world.time.pass(5_000);
  return client;
}
