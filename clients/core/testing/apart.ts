// People who are never online together, in a pool whose mailbox is on.

import type { Id, PoolRules } from '../src/index.ts';
import { positionOfEntry } from '../src/records/logs/entry-id.ts';
import { type Steps, type TestClient, type TestDevice, TestWorld } from './test-client.ts';

export const DAY_MS = 24 * 3600 * 1000;
/** As long as somebody looks at a phone. */
const VISIT_MS = 3_000;

/** Opens the device, lets it fetch what waits, does the steps, and closes it after a moment. */
export function visit<T = undefined>(place: TestDevice, steps?: Steps<T>, fragment = '') {
  return place.whileOpen(async (client) => {
    await place.world.time.pass(VISIT_MS);
    const result = await steps?.(client);
    await place.world.time.pass(VISIT_MS);
    return result as T;
  }, fragment);
}

export const textsAt = (place: TestDevice) => visit(place, ({ texts }) => texts);

/** Makes a new person who joins with this invite, while nobody else is online. */
export async function joinApart(world: TestWorld, invite: string) {
  const place = world.device();
  const join = async (client: TestClient) => {
    await client.createAccount();
    return client.view.me?.userId ?? '';
  };
  return { place, userId: await visit(place, join, invite) };
}

/** The owner `a` and the members `b` and `c`. Each has come by after the last join, and all are closed. */
export async function threeApart(rules: Partial<PoolRules> = {}) {
  const world = new TestWorld();
  const { mailbox } = world.cluster;
  mailbox.state = 'up';
  const a = world.device();
  const create = async (client: TestClient) => {
    await client.createAccount();
    await client.createPool('Harbour');
    await client.succeeds(client.rockpool.setRules(client.pool.id, rules));
    if (!world.hasDefaults) await client.succeeds(client.rockpool.setMailbox(client.pool.id, true));
    return [await client.inviteFragment(), await client.inviteFragment()] as const;
  };
  const invites = await visit(a, create, world.adminFragment);
  const { place: b, userId: userB } = await joinApart(world, invites[0]);
  const { place: c, userId: userC } = await joinApart(world, invites[1]);
  for (const place of [a, b, c]) await visit(place);
  return { world, mailbox, a, b, c, userB, userC };
}

/** Whether the view says that the record of this entry is in the mailbox. */
export function isUploaded({ pool }: TestClient, entryId: Id): boolean {
  const [logKey, seq] = positionOfEntry(entryId);
  return pool.mailbox?.uploaded[logKey]?.some(([from, to]) => from <= seq && seq < to) === true;
}

/** For how many other members this person's messages wait. */
export function waitingFor({ pool }: TestClient): number {
  return (pool.delivery ?? []).filter(({ waiting }) => waiting > 0).length;
}
