// Signs in on a new device like a client: the passkey shows whose account it is, and adds the device to the account.
import { type Bytes, peekUserStatement } from '@rockpool/protocol';
import {
  createTestPool,
  type TestDevice,
  type TestInvite,
  type TestPerson,
} from '@rockpool/protocol/testing';
import { createAccount } from '../signal/enrol-members.ts';
import { inBatches } from '../signal/in-batches.ts';
import { sourceAddress } from '../signal/loopback.ts';
import { firstAdminToken, nodeAt } from '../signal/prepared-node.ts';
import { RockpoolSocket } from '../signal/rockpool-socket.ts';
import type { ThreeNodes } from '../signal/three-nodes.ts';

const CREATED_AT_ONCE = 8;
/** Fewer than nodes allow each minute from one address. */
const SIGN_INS_PER_SOCKET = 100;
/** Fewer than nodes allow each minute. */
const PEOPLE_PER_INVITE = 20;

export interface Node {
  readonly port: number;
  readonly data: string;
}

function nodeOf({ settings }: ThreeNodes, at: number): Node {
  const node = settings[at % settings.length];
  if (node === undefined) throw new Error('no node was started');
  return node;
}

/** Creates this many accounts with a passkey each. */
export async function createPeople(
  nodes: ThreeNodes,
  count: number,
): Promise<readonly TestPerson[]> {
  const { port, data } = nodeOf(nodes, 0);
  const node = nodeAt(port);
  const token = await firstAdminToken(data);
  const { person: owner, socket } = await createAccount(node, nextAddress(), { token });
  const pool = createTestPool(owner);
  const ref = pool.ref;
  const append = (envelope: Bytes) =>
    socket.request({ type: 'statement', chain: 'pool', ref, envelope });
  await append(pool.genesis);
  const invites: TestInvite[] = [];
  while (invites.length * PEOPLE_PER_INVITE < count) {
    const invite = pool.invite(owner, { uses: PEOPLE_PER_INVITE });
    await append(invite.envelope);
    pool.append(invite.envelope, owner);
    invites.push(invite);
  }
  await socket.close();
  const admissions = Array.from({ length: count }, (_, at) => invites[at % invites.length]);
  return inBatches(admissions, CREATED_AT_ONCE, async (invite) => {
    if (invite === undefined) throw new Error('there are no invites');
    const made = await createAccount(node, nextAddress(), { pool: ref, invite });
    await made.socket.close();
    return made.person;
  });
}

/** A browser in which people sign in one after another. It keeps its connection, like one that has loaded a page. */
export class SharedBrowser {
  readonly #nodes: ThreeNodes;
  readonly #at: number;
  #socket: RockpoolSocket | undefined;
  #signIns = 0;

  constructor(nodes: ThreeNodes, at: number) {
    this.#nodes = nodes;
    this.#at = at;
  }

  /** Resolves when the cluster has accepted the new device. */
  async signIn(person: TestPerson): Promise<void> {
    if (this.#signIns % SIGN_INS_PER_SOCKET === 0) {
      this.#socket?.terminate();
      this.#socket = await openSocket(this.#nodes, this.#at);
    }
    this.#signIns += 1;
    if (this.#socket !== undefined) await addDevice(this.#socket, person);
  }

  close(): void {
    this.#socket?.terminate();
  }
}

/** A socket to node number `at`, from an address of its own. */
export function openSocket(nodes: ThreeNodes, at: number): Promise<RockpoolSocket> {
  return RockpoolSocket.open(nodeAt(nodeOf(nodes, at).port), nextAddress());
}

let addresses = 0;
function nextAddress(): string {
  addresses += 1;
  return sourceAddress(addresses);
}

export async function addDevice(socket: RockpoolSocket, person: TestPerson): Promise<TestDevice> {
  const { envelope, device } = await sendNewDevice(socket, person);
  person.append(envelope, Date.now());
  return device;
}

/** Leaves the person as it was, so that the same can be done in another cluster. */
export async function sendNewDevice(socket: RockpoolSocket, person: TestPerson) {
  const { envelope, device } = person.deviceAdd({ nowMs: Date.now() });
  const opened = peekUserStatement(envelope);
  const [signature] = opened.ok ? opened.value.envelope.sigs : [];
  if (signature?.by !== 'passkey' || signature.enrol === undefined) throw new Error('no passkey');
  const { credential, authData, clientData, sig, enrol: certificate } = signature;
  const proof = { certificate, credential, authData, clientData, sig, handle: person.handle };
  await socket.request({ type: 'enrol', ...proof });
  await socket.request({ type: 'statement', chain: 'user', ref: person.ref, envelope });
  return { envelope, device };
}
