// Real nodes in this process, a pool on them, and passes for it.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Bytes } from '@rockpool/protocol';
import {
  type AppPass,
  appPassSignInput,
  encodeProgramPass,
  hashMemberName,
  PROGRAM_ORIGIN,
} from '@rockpool/protocol/app';
import {
  createTestKey,
  createTestPerson,
  createTestPool,
  type TestDevice,
  type TestKey,
  type TestPerson,
  type TestPool,
} from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import type { TestClient } from '../../../server/test/kit/test-client.ts';
import { ORIGIN, TestCluster } from '../../../server/test/kit/test-cluster.ts';
import type { Json, Room, RoomError } from '../src/api.ts';
import { join } from '../src/node.ts';

export const APP = 'https://app.example.org';
export const OTHER_APP = 'https://other.example.org';

export interface TestPass {
  readonly pass: AppPass;
  readonly key: TestKey;
  readonly line: string;
}

function createPass(
  place: { readonly realm: Bytes; readonly pool: TestPool; readonly server: string },
  person: TestPerson,
  { name = 'Somebody', signer = person.device, ...fields }: PassOptions = {},
): TestPass {
  const { realm, pool, server } = place;
  const key = createTestKey();
  const member = { name, salt: new Uint8Array(randomBytes(16)) };
  const unsigned = {
    v: 1,
    realm,
    pool: pool.ref,
    head: [pool.state.seq, pool.state.head],
    user: person.ref,
    device: signer.id,
    origin: PROGRAM_ORIGIN,
    key: key.point,
    nameHash: hashMemberName(member),
    expiry: Date.now() + 3_600_000,
    ...fields,
  } as const;
  const pass = { sig: signer.sign(appPassSignInput(unsigned)), ...unsigned };
  const secret = Buffer.from(key.privateKey.export({ format: 'jwk' }).d!, 'base64url');
  return { pass, key, line: encodeProgramPass({ server, grant: { pass, member }, secret }) };
}
type PassOptions = Partial<AppPass> & { readonly name?: string; readonly signer?: TestDevice };

export const newPerson = () => createTestPerson({ origin: ORIGIN, rpId: 'localhost' });

export class World {
  readonly cluster: TestCluster;
  readonly owner = newPerson();
  readonly pool = createTestPool(this.owner);
  /** The owner's device, at node 1. */
  readonly client: TestClient;
  readonly #rooms: Room[] = [];

  private constructor(cluster: TestCluster, client: TestClient) {
    this.cluster = cluster;
    this.client = client;
  }

  static async start(count: 1 | 3, settings = {}): Promise<World> {
    const cluster = await TestCluster.start(count, {
      ROCKPOOL_APP_ORIGINS: `${APP},${OTHER_APP}`,
      ...settings,
    });
    const world = new World(cluster, await cluster.client('1'));
    const { client, owner, pool } = world;
    await ok(client.register(owner, { token: await cluster.firstAdminToken('1') }));
    await ok(client.auth(owner));
    await ok(client.statement('pool', pool.ref, pool.genesis));
    return world;
  }

  address(node = '1'): string {
    return `http://127.0.0.1:${this.cluster.port(node)}`;
  }

  pass(person = this.owner, options: PassOptions = {}, pool = this.pool): TestPass {
    return createPass(
      { realm: this.client.hello.realm, pool, server: this.address() },
      person,
      options,
    );
  }

  /** A new account, or the return of `known`. */
  async admit(known?: { person: TestPerson; client: TestClient }) {
    const { pool, owner } = this;
    const { person, client } = known ?? {
      person: newPerson(),
      client: await this.cluster.client('1'),
    };
    const invite = pool.invite(owner);
    await this.change(invite.envelope);
    if (!known) {
      await ok(
        client.register(person, { admission: client.admission(pool.ref, invite.key, person) }),
      );
      await ok(client.auth(person));
    }
    await this.change(pool.join(person, invite), person, client);
    return { person, client };
  }

  remove({ ref }: TestPerson): Promise<void> {
    return this.change(
      this.pool.change(this.owner, { v: 2, kind: 'pool.end', user: ref, logs: [] }),
    );
  }

  async change(envelope: Bytes, by = this.owner, client = this.client): Promise<void> {
    await ok(client.statement('pool', this.pool.ref, envelope));
    this.pool.append(envelope, by);
  }

  async join({ line }: TestPass, room: string, server = this.address()): Promise<Watched> {
    const joined = await join(server, { pass: line, room });
    this.#rooms.push(joined);
    return watch(joined);
  }

  leaveAll(): void {
    for (const room of this.#rooms.splice(0)) room.leave();
  }

  async stop(): Promise<void> {
    this.leaveAll();
    await this.cluster.discard();
  }
}

export async function ok(answer: Promise<{ readonly type: string }>): Promise<void> {
  const frame = await answer;
  if (frame.type === 'error') throw new Error(JSON.stringify(frame));
}

export interface Watched {
  readonly room: Room;
  readonly messages: (Json | Uint8Array)[];
  readonly events: string[];
  readonly closed: Promise<RoomError | undefined>;
  has(count: number): Promise<unknown>;
}

export function watch(room: Room): Watched {
  const messages: Watched['messages'] = [];
  const events: string[] = [];
  room.on('message', (data) => void messages.push(data));
  room.on('join', ({ name }) => void events.push(`join ${name}`));
  room.on('leave', ({ name }) => void events.push(`leave ${name}`));
  const closed = new Promise<RoomError | undefined>((resolve) => room.on('closed', resolve));
  const has = (count: number) =>
    until(`${room.self.name} has ${count} peers`, () => room.peers.length === count);
  return { room, messages, events, closed, has };
}

/** Passes connections on to the port in `to`. `cut` ends them as a killed node does. */
export async function startReverseProxy(to: number | undefined) {
  const open = new Set<Socket>();
  const server = createServer((outer) => {
    if (proxy.to === undefined) return void outer.destroy();
    const inner = connect(proxy.to, '127.0.0.1');
    for (const [from, onto] of [
      [outer, inner],
      [inner, outer],
    ] as const) {
      open.add(from);
      from
        .on('error', () => onto.destroy())
        .on('close', () => onto.destroy())
        .pipe(onto);
    }
  }).unref();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = {
    to,
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    /** The open connections carry nothing more, as after a change of network. */
    mute: () => {
      for (const socket of open) socket.unpipe().resume();
    },
    cut: () => {
      for (const socket of open) socket.destroy();
    },
  };
  return proxy;
}
