/*
 * Creates accounts and pools on a node in the normal way. The first person uses the operator's link and invites an owner
 * for each pool, who invites the other members. Everybody adds more devices. Each person has a different source address,
 * so that no rate limit is reached.
 */
import { type Bytes, type Ref, registrationChallenge, signInput } from '@rockpool/protocol';
import {
  createTestPerson,
  createTestPool,
  type TestDevice,
  type TestInvite,
  type TestPerson,
} from '@rockpool/protocol/testing';
import { inBatches } from './in-batches.ts';
import { POOL_SIZE } from './load-shape.ts';
import { sourceAddress } from './loopback.ts';
import { type NodeAddress, RockpoolSocket } from './rockpool-socket.ts';

/** The number of pools, and of people in each pool, that are handled in parallel. */
const AT_ONCE = 8;

export interface TargetNode extends NodeAddress {
  /** The relying party id for passkeys. */
  readonly rpId: string;
}

export interface NewMember {
  readonly pool: Ref;
  readonly user: Ref;
  readonly device: TestDevice;
}

/** Permits the creation of an account. */
type Admission = { readonly token: Bytes } | { readonly pool: Ref; readonly invite: TestInvite };

export interface SignedInPerson {
  readonly person: TestPerson;
  readonly socket: RockpoolSocket;
}

/** Creates `pools` pools. Returns the devices of their members, pool by pool. */
export async function enrolMembers(
  node: TargetNode,
  firstAdminToken: Bytes,
  pools: number,
  { people, devicesPerPerson } = POOL_SIZE,
): Promise<readonly NewMember[]> {
  let accounts = 0;
  const register = (admission: Admission) =>
    createAccount(node, sourceAddress(accounts++), admission);
  const first = await register({ token: firstAdminToken });
  const { members: owners } = await createPool(first, pools, register);
  const filled = await inBatches(owners, AT_ONCE, async (owner) => {
    const { pool, members } = await createPool(owner, people - 1, register);
    return inBatches([owner, ...members], AT_ONCE, (member) =>
      addDevices(member, pool, devicesPerPerson),
    );
  });
  await first.socket.close();
  return filled.flat(2);
}

/** Creates a pool, and invites new people to it. */
async function createPool(
  { person: owner, socket }: SignedInPerson,
  memberCount: number,
  register: (admission: Admission) => Promise<SignedInPerson>,
): Promise<{ pool: Ref; members: readonly SignedInPerson[] }> {
  const chain = createTestPool(owner);
  const pool = chain.ref;
  const append = async (by: SignedInPerson, envelope: Bytes): Promise<void> => {
    await by.socket.request({ type: 'statement', chain: 'pool', ref: pool, envelope });
  };
  await append({ person: owner, socket }, chain.genesis);
  const invites: TestInvite[] = [];
  while (invites.length < memberCount) {
    const invite = chain.invite(owner);
    await append({ person: owner, socket }, invite.envelope);
    chain.append(invite.envelope, owner);
    invites.push(invite);
  }
  const members = await inBatches(invites, AT_ONCE, async (invite) => {
    return { invite, ...(await register({ pool, invite })) };
  });
  for (const member of members) {
    const join = chain.join(member.person, member.invite);
    await append(member, join);
    chain.append(join, member.person);
  }
  return { pool, members };
}

/** Creates an account through a socket from this source address, and authenticates its device. */
export async function createAccount(
  node: TargetNode,
  address: string,
  admission: Admission,
): Promise<SignedInPerson> {
  const person = createTestPerson(node);
  const socket = await RockpoolSocket.open(node, address);
  const { nonce, realm } = await socket.hello;
  const challenge = registrationChallenge(nonce, person.handle);
  const { attestationObject, clientDataJSON } = person.passkey.register(challenge);
  await socket.request({
    type: 'register',
    genesis: person.genesis,
    attestation: attestationObject,
    clientData: clientDataJSON,
    ...('token' in admission ? admission : { admission: signAdmission(admission, realm, person) }),
  });
  await socket.authenticate(person.ref, person.device);
  return { person, socket };
}

function signAdmission(
  { pool, invite: { key } }: Exclude<Admission, { token: Bytes }>,
  realm: Bytes,
  person: TestPerson,
) {
  return { pool, key: key.point, sig: key.sign(signInput('admit', realm, person.handle)) };
}

/** Adds more devices to the account and closes its socket. */
async function addDevices(
  { person, socket }: SignedInPerson,
  pool: Ref,
  count: number,
): Promise<NewMember[]> {
  const { ref: user } = person;
  const devices = [person.device];
  while (devices.length < count) {
    const { envelope, device } = person.deviceAdd({ by: person.device });
    await socket.request({ type: 'statement', chain: 'user', ref: user, envelope });
    person.append(envelope);
    devices.push(device);
  }
  await socket.close();
  return devices.map((device) => ({ pool, user, device }));
}
