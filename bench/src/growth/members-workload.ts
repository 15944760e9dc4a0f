// The CPU time of a node when a person joins a pool and all other members are notified. Each member has a socket and fetches
// missing chains, like a real client.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { equalBytes, peekPoolStatement, type Ref, type ServerFrame } from '@rockpool/protocol';
import {
  createTestPool,
  type TestDevice,
  type TestInvite,
  type TestPool,
} from '@rockpool/protocol/testing';
import { freeTcpPort } from '@rockpool/server';
import { processCpuSeconds } from '../harness/process-cpu.ts';
import { createAccount, type SignedInPerson, type TargetNode } from '../signal/enrol-members.ts';
import { inBatches } from '../signal/in-batches.ts';
import { sourceAddress } from '../signal/loopback.ts';
import {
  firstAdminToken,
  nodeAt,
  rockpool,
  startNode,
  waitUntilReady,
} from '../signal/prepared-node.ts';
import { RockpoolSocket } from '../signal/rockpool-socket.ts';
import type { Workload } from './workload.ts';

const NEW_MEMBERS = 5;
/** Below the rate limit of 120 chain entries per device and minute. */
const INVITES_PER_DEVICE = 100;
const AT_ONCE = 8;

export const membersWorkload: Workload = {
  name: 'members',
  sizes: [5, 50, 490],
  costOf: 'all',
  async measure(members) {
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
    const data = join(directory, 'node');
    try {
      await rockpool('init', '--data', data);
      const port = await freeTcpPort();
      const node = await startNode({ data, port, peerPort: await freeTcpPort() });
      try {
        await waitUntilReady(node, port);
        const pool = await LargePool.create(nodeAt(port), await firstAdminToken(data));
        await pool.addMembers(members - 1);
        await pool.connectMembers();
        const before = processCpuSeconds(node.pid);
        await pool.addMembers(NEW_MEMBERS);
        await pool.waitForAll();
        return ((processCpuSeconds(node.pid) - before) * 1000) / NEW_MEMBERS;
      } finally {
        await node.stop();
      }
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
};

export class LargePool {
  readonly #node: TargetNode;
  readonly #owner: SignedInPerson;
  readonly #chain: TestPool;
  readonly #members: SignedInPerson[] = [];
  readonly #clients: MemberClient[] = [];
  #invites = 0;
  #inviter: { device: TestDevice; socket: RockpoolSocket };

  private constructor(node: TargetNode, owner: SignedInPerson) {
    this.#node = node;
    this.#owner = owner;
    this.#chain = createTestPool(owner.person);
    this.#inviter = { device: owner.person.device, socket: owner.socket };
  }

  static async create(node: TargetNode, token: Uint8Array): Promise<LargePool> {
    const pool = new LargePool(node, await createAccount(node, sourceAddress(0), { token }));
    await pool.#append(pool.#owner.socket, pool.#chain.genesis);
    return pool;
  }

  async addMembers(people: number): Promise<void> {
    for (let remaining = people; remaining > 0; remaining -= AT_ONCE) {
      const invites: TestInvite[] = [];
      for (let i = 0; i < Math.min(remaining, AT_ONCE); i += 1) invites.push(await this.#invite());
      const newMembers = await inBatches(invites, AT_ONCE, async (invite) => {
        const address = sourceAddress(this.#members.length + 1 + invites.indexOf(invite));
        const member = await createAccount(this.#node, address, { pool: this.#chain.ref, invite });
        return { ...member, invite };
      });
      for (const { person, socket, invite } of newMembers) {
        const link = this.#chain.join(person, invite);
        await this.#append(socket, link);
        this.#chain.append(link, person);
        this.#members.push({ person, socket });
      }
    }
  }

  /** Closes the sockets of `addMembers`. Returns what a device needs to go on as the owner's. */
  async leave() {
    const { realm } = await this.#owner.socket.hello;
    for (const { socket } of [this.#owner, this.#inviter, ...this.#members]) socket.terminate();
    const others = this.#members.map(({ person }) => person);
    return { owner: this.#owner.person, realm, others, state: this.#chain.state };
  }

  /** Opens a socket for every member that watches the pool. */
  async connectMembers(): Promise<void> {
    const members = [this.#owner, ...this.#members];
    const pool = this.#chain.ref;
    this.#clients.push(
      ...(await inBatches(members, AT_ONCE, async ({ person }) => {
        const address = sourceAddress(1_000 + members.findIndex((each) => each.person === person));
        const socket = await RockpoolSocket.open(this.#node, address);
        await socket.authenticate(person.ref, person.device);
        const client = new MemberClient(socket, pool);
        await socket.request({ type: 'watch', pools: [pool] });
        return client;
      })),
    );
  }

  /** Resolves when every member has all chain entries. */
  async waitForAll(): Promise<void> {
    const { seq } = this.#chain.state;
    await Promise.all(this.#clients.map((client) => client.until(seq)));
  }

  async #invite() {
    const { person } = this.#owner;
    if (this.#invites++ % INVITES_PER_DEVICE === INVITES_PER_DEVICE - 1) {
      const { envelope, device } = person.deviceAdd({ by: person.device });
      const added = { type: 'statement', chain: 'user', ref: person.ref, envelope } as const;
      await this.#inviter.socket.request(added);
      person.append(envelope);
      const socket = await RockpoolSocket.open(this.#node, sourceAddress(2_000 + this.#invites));
      await socket.authenticate(person.ref, device);
      this.#inviter = { device, socket };
    }
    const { device, socket } = this.#inviter;
    const invite = this.#chain.invite(person, { device });
    await this.#append(socket, invite.envelope);
    this.#chain.append(invite.envelope, person);
    return invite;
  }

  async #append(socket: RockpoolSocket, envelope: Uint8Array): Promise<void> {
    await socket.request({ type: 'statement', chain: 'pool', ref: this.#chain.ref, envelope });
  }
}

/** A member's client that only tracks chains. */
class MemberClient {
  readonly #socket: RockpoolSocket;
  readonly #pool: Ref;
  #seq = 0;
  #reading = Promise.resolve();
  #check = () => {};

  constructor(socket: RockpoolSocket, pool: Ref) {
    this.#socket = socket;
    this.#pool = pool;
    socket.onPush = (frame) => {
      if (frame.type === 'changed') this.#reading = this.#reading.then(() => this.#read(frame));
    };
  }

  until(seq: number): Promise<void> {
    return new Promise((resolve) => {
      this.#check = () => {
        if (this.#seq >= seq) resolve();
      };
      this.#check();
    });
  }

  async #read(changed: Extract<ServerFrame, { type: 'changed' }>): Promise<void> {
    const { chain, ref, head, evidence } = changed;
    const chainEntry = changed.link ?? (await this.#fetch(chain, ref, head[0]));
    if (!equalBytes(ref[1], this.#pool[1])) return;
    const opened = chainEntry && peekPoolStatement(chainEntry.envelope);
    if (opened?.ok && opened.value.statement.kind === 'pool.join' && evidence === undefined) {
      await this.#fetch('user', opened.value.author.user, 0);
    }
    this.#seq = Math.max(this.#seq, head[0]);
    this.#check();
  }

  async #fetch(chain: 'user' | 'pool', ref: Ref, from: number) {
    const answer = await this.#socket.request({ type: 'fetch', chain, ref, from, fresh: 0 });
    return answer.type === 'chain' ? answer.links[0] : undefined;
  }
}
