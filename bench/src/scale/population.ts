// The accounts and pools of the scale bench, created in the normal way. Each person has two devices and is in three pools of eight,
// each with other people.
import type { Bytes, Ref } from '@rockpool/protocol';
import {
  createTestPool,
  type TestDevice,
  type TestPerson,
  type TestPool,
} from '@rockpool/protocol/testing';
import { createAccount, type SignedInPerson } from '../signal/enrol-members.ts';
import { inBatches } from '../signal/in-batches.ts';
import { sourceAddress } from '../signal/loopback.ts';
import { firstAdminToken, type NodeSettings, nodeAt } from '../signal/prepared-node.ts';

const PEOPLE_PER_POOL = 8;
const POOLS_PER_PERSON = 3;
const AT_ONCE = 16;

export interface Device {
  readonly person: TestPerson;
  readonly key: TestDevice;
  readonly pools: readonly TestPool[];
  /** The other members of these pools. */
  readonly others: readonly TestPerson[];
}

interface Pool {
  readonly chain: TestPool;
  readonly members: readonly TestPerson[];
}

/** `count` is a multiple of 16. The two devices of a person are half of the list apart. */
export async function createDevices(node: NodeSettings, count: number): Promise<readonly Device[]> {
  const people = await createPeople(node, count / 2);
  const pools = await inBatches(circlesOf(people), AT_ONCE, createPool);
  const added = await inBatches(people, AT_ONCE, async ({ person, socket }) => {
    const { envelope, device } = person.deviceAdd({ by: person.device });
    await socket.request({ type: 'statement', chain: 'user', ref: person.ref, envelope });
    person.append(envelope);
    await socket.close();
    return { person, key: device };
  });
  const first = people.map(({ person }) => ({ person, key: person.device }));
  return [...first, ...added].map(({ person, key }) => {
    const own = pools.filter(({ members }) => members.includes(person));
    const others = new Set(own.flatMap(({ members }) => members));
    others.delete(person);
    return { person, key, pools: own.map(({ chain }) => chain), others: [...others] };
  });
}

/** The members of each pool, its owner first. People are taken in steps of another length for each of their pools. */
export function circlesOf<Person>(people: readonly Person[]): Person[][] {
  const circles: Person[][] = [];
  const perRound = people.length / PEOPLE_PER_POOL;
  for (let round = 0; round < POOLS_PER_PERSON; round += 1) {
    const poolOf = (at: number) => (at + round * Math.floor(at / perRound)) % perRound;
    for (let pool = 0; pool < perRound; pool += 1)
      circles.push(people.filter((_, at) => poolOf(at) === pool));
  }
  return circles;
}

/** The first person uses the operator's link. The others come with invites to that person's pool, which only the later owners join. */
async function createPeople(node: NodeSettings, count: number): Promise<SignedInPerson[]> {
  const target = nodeAt(node.port);
  const token = await firstAdminToken(node.data);
  const first = await createAccount(target, sourceAddress(0), { token });
  const people = [first];
  const chain = createTestPool(first.person);
  await send(first, chain.ref, chain.genesis);
  while (people.length < count) {
    const uses = Math.min(AT_ONCE, count - people.length);
    const invite = chain.invite(first.person, { uses });
    await append(first, chain, invite.envelope);
    const addresses = Array.from({ length: uses }, (_, at) => sourceAddress(people.length + at));
    const admission = { pool: chain.ref, invite };
    const made = await Promise.all(addresses.map((from) => createAccount(target, from, admission)));
    for (const guest of made) {
      const isOwner = people.push(guest) <= count / PEOPLE_PER_POOL;
      if (isOwner) await append(guest, chain, chain.join(guest.person, invite));
    }
  }
  return people;
}

async function createPool([owner, ...guests]: readonly SignedInPerson[]): Promise<Pool> {
  if (owner === undefined) throw new Error('a pool has no members');
  const chain = createTestPool(owner.person);
  await send(owner, chain.ref, chain.genesis);
  const invite = chain.invite(owner.person, { uses: guests.length });
  await append(owner, chain, invite.envelope);
  for (const guest of guests) await append(guest, chain, chain.join(guest.person, invite));
  return { chain, members: [owner, ...guests].map(({ person }) => person) };
}

async function append(by: SignedInPerson, chain: TestPool, envelope: Bytes): Promise<void> {
  await send(by, chain.ref, envelope);
  chain.append(envelope, by.person);
}

function send({ socket }: SignedInPerson, ref: Ref, envelope: Bytes): Promise<unknown> {
  return socket.request({ type: 'statement', chain: 'pool', ref, envelope });
}
