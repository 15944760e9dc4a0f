import { decodeServerFrame, PAIRING_LIFE_MS, type ServerFrame, toHex } from '@rockpool/protocol';
import { EventQueue } from '@rockpool/system/testing';
import t from 'tap';
import { decodeNodeMessage, type PairingMessage } from '../src/node-messages/node-messages.ts';
import {
  CODES_MAX,
  CODES_PER_ADDRESS_MAX,
  MEET_TIMEOUT_MS,
  PASS_RETRY_MS,
  PASS_TRIES_MAX,
  Pairings,
} from '../src/pairing/pairings.ts';
import type { GatewayContext } from '../src/ws/handlers/gateway-context.ts';
import { handleRendezvous } from '../src/ws/handlers/pairing.ts';
import type { Session } from '../src/ws/session.ts';

const body = new TextEncoder().encode('said');

class Socket {
  readonly from: { readonly address: string };
  readonly frames: ServerFrame[] = [];
  constructor(address = '192.0.2.1') {
    this.from = { address };
  }
  push(frame: Uint8Array): void {
    const decoded = decodeServerFrame(frame);
    if (!decoded.ok) throw new Error(decoded.detail);
    this.frames.push(decoded.value);
  }
  get heard(): readonly string[] {
    return this.frames.map(({ type }) => type);
  }
}

/** Connects several nodes. Messages arrive immediately, and tests control the clock. */
class PairingNetwork {
  readonly #queue = new EventQueue();
  readonly nodes = new Map<string, Pairings>();
  readonly connected = new Set<string>();
  readonly sent: PairingMessage[] = [];
  deaf = false;
  #random = 0;

  /** Nodes share the first character of their codes if the last five bits of `firstByte` are the same. */
  node(firstByte: number): Pairings {
    const id = toHex(new Uint8Array(16).fill(firstByte));
    const pairings = new Pairings({
      self: id,
      connected: () => [...this.connected].filter((other) => other !== id),
      send: (to, message) => {
        const decoded = decodeNodeMessage(message);
        if (!decoded.ok || !this.connected.has(to)) return false;
        this.sent.push(decoded.value as PairingMessage);
        if (!this.deaf) this.nodes.get(to)?.receive(id, decoded.value as PairingMessage);
        return true;
      },
      randomBytes: (length) => {
        this.#random += 1;
        return Uint8Array.from({ length }, (_, i) => Math.floor(this.#random / 32 ** i));
      },
      nowMs: () => this.#queue.nowMs,
      after: (delayMs, run) => this.#queue.after(delayMs, run),
    });
    this.nodes.set(id, pairings);
    this.connected.add(id);
    return pairings;
  }

  pass(ms: number): void {
    this.#queue.jump(ms);
    this.#queue.runDue();
  }

  get timers(): number {
    return this.#queue.size;
  }
}

function opened(pairings: Pairings, socket: Socket): string {
  const code = pairings.openCode(socket);
  if (!code.ok) throw new Error(code.code);
  return code.value.code;
}

t.test('[HUB-11] two devices are paired by a code at one node', async (t) => {
  const network = new PairingNetwork();
  const node = network.node(1);
  const [fresh, known] = [new Socket('192.0.2.1'), new Socket('192.0.2.1')];
  const code = opened(node, fresh);
  t.match(code, /^1[0-9A-HJKMNP-TV-Z]{7}$/);
  t.same(await node.meet(known, code), {
    ok: true,
    value: { address: '192.0.2.1', nearby: true },
  });
  t.same(fresh.heard, ['met']);
  t.ok((await node.pass(known, body)).ok);
  t.ok((await node.pass(fresh, body)).ok);
  t.match(fresh.frames.at(-1), { type: 'passed', body });
  t.match(known.frames, [{ type: 'passed', body }]);
  t.match(await node.meet(new Socket(), code), { code: 'LINK_UNKNOWN' }, 'once only');
  node.leave(known);
  t.equal(fresh.heard.at(-1), 'parted');
  t.match(await node.pass(fresh, body), { code: 'LINK_ENDED' });
  t.equal(network.timers, 0, 'nothing is left behind');
});

t.test('[HUB-11] two programs of one machine are near each other', async (t) => {
  const node = new PairingNetwork().node(1);
  const code = opened(node, new Socket('::1'));
  t.match(await node.meet(new Socket('127.0.0.1'), code), { value: { nearby: true } });
});

t.test('[HUB-11] the machine of the node is near its local network only', async (t) => {
  const node = new PairingNetwork().node(1);
  const meet = (fresh: string, known: string) =>
    node.meet(new Socket(known), opened(node, new Socket(fresh)));
  t.match(await meet('192.168.1.20', '127.0.0.1'), { value: { nearby: true } });
  t.match(await meet('172.32.0.1', '127.0.0.1'), { value: { nearby: false } });
  t.match(await meet('192.168.1.20', '192.0.2.9'), { value: { nearby: false } });
});

t.test(
  '[HUB-11] two devices are paired across nodes, also if codes of several nodes share a first character',
  async (t) => {
    const network = new PairingNetwork();
    const [here, there] = [network.node(1), network.node(2)];
    network.node(34); // has codes with the same first character as node 2
    const [fresh, known] = [new Socket('192.0.2.1'), new Socket('192.0.2.9')];
    const code = opened(there, fresh);
    t.same(await here.meet(known, code), {
      ok: true,
      value: { address: '192.0.2.1', nearby: false },
    });
    await here.pass(known, body);
    await there.pass(fresh, body);
    t.same(fresh.heard, ['met', 'passed']);
    t.same(known.heard, ['passed']);
    there.leave(fresh);
    t.equal(known.heard.at(-1), 'parted');
    t.match(await here.pass(known, body), { code: 'LINK_ENDED' });
    t.equal(network.timers, 0);
  },
);

t.test(
  'a code that no node knows is unknown, at once or when a node does not answer',
  async (t) => {
    const network = new PairingNetwork();
    const here = network.node(1);
    const silent = network.node(2);
    const known = new Socket();
    t.match(
      await here.meet(known, '10000000'),
      { code: 'LINK_UNKNOWN' },
      'no other node begins so',
    );
    t.match(
      await here.meet(known, '20000000'),
      { code: 'LINK_UNKNOWN' },
      'that node does not know the code',
    );
    const fresh = new Socket();
    const code = opened(silent, fresh);
    network.deaf = true;
    const asked = here.meet(known, code);
    t.match(await here.meet(known, code), { code: 'LINK_BUSY' });
    network.pass(MEET_TIMEOUT_MS);
    t.match(await asked, { code: 'LINK_UNKNOWN' });
    t.comment('its answer comes late: the new device there is told that nobody is here');
    const meet = network.sent.findLast(({ type }) => type === 'meet');
    network.deaf = false;
    silent.receive([...network.nodes.keys()][0]!, meet!);
    t.same(fresh.heard, ['met', 'parted']);
    t.notOk(here.has(known));
    t.notOk(silent.has(fresh));
  },
);

t.test('a socket that leaves while another node is asked is not paired there', async (t) => {
  const network = new PairingNetwork();
  const [here, there] = [network.node(1), network.node(2)];
  const [fresh, known] = [new Socket(), new Socket()];
  const code = opened(there, fresh);
  network.deaf = true;
  const asked = here.meet(known, code);
  here.leave(known);
  t.match(await asked, { code: 'LINK_ENDED' });
  t.equal(network.timers, 1, 'only the waiting device has a time limit now');
});

t.test('a node cannot send messages into a pairing of other nodes', async (t) => {
  const network = new PairingNetwork();
  const [here, there] = [network.node(1), network.node(2)];
  network.node(3);
  const [fresh, known] = [new Socket(), new Socket()];
  await here.meet(known, opened(there, fresh));
  const meet = network.sent.find(({ type }) => type === 'meet');
  const id = meet?.type === 'meet' ? meet.id : new Uint8Array(16);
  const stranger = toHex(new Uint8Array(16).fill(3));
  here.receive(stranger, { v: 1, type: 'pass', id, body });
  here.receive(stranger, { v: 1, type: 'part', id });
  here.receive(stranger, { v: 1, type: 'met', id, address: 'x' });
  here.receive(stranger, { v: 1, type: 'pass', id: new Uint8Array(16), body });
  t.same(known.frames, []);
  t.ok((await here.pass(known, body)).ok);
});

t.test('a socket that closed while its request was checked gets no code', async (t) => {
  const network = new PairingNetwork();
  const pairings = network.node(1);
  const gone = { from: { address: 'a' }, push: () => {}, ended: true } as unknown as Session;
  const context = { pairings } as unknown as GatewayContext;
  t.match(await handleRendezvous(context, gone, { type: 'rendezvous', re: 1 }), {
    code: 'LINK_ENDED',
  });
  t.notOk(pairings.has(gone));
});

t.test('a message to a node that has restarted ends the pairing', async (t) => {
  const network = new PairingNetwork();
  const [here, there] = [network.node(1), network.node(2)];
  const known = new Socket();
  await here.meet(known, opened(there, new Socket()));
  there.stop();
  network.node(2);
  t.ok((await here.pass(known, body)).ok);
  t.same(known.heard, ['parted']);
  t.match(await here.pass(known, body), { code: 'LINK_ENDED' });
});

t.test('[HUB-11] codes and pairings expire, and the number of codes is limited', async (t) => {
  const network = new PairingNetwork();
  const node = network.node(1);
  const [fresh, known] = [new Socket(), new Socket()];
  const first = opened(node, fresh);
  const code = opened(node, fresh);
  t.match(await node.meet(known, first), { code: 'LINK_UNKNOWN' }, 'a newer code takes its place');
  network.pass(PAIRING_LIFE_MS);
  t.match(await node.meet(known, code), { code: 'LINK_UNKNOWN' });
  t.same(fresh.frames, [], 'the device has its own clock');
  await node.meet(known, opened(node, fresh));
  network.pass(2 * PAIRING_LIFE_MS);
  t.same(
    [fresh, known].map((socket) => socket.heard.at(-1)),
    ['parted', 'parted'],
  );
  t.equal(network.timers, 0);
  const filled = (address: string) => {
    let codes = 0;
    while (codes <= CODES_MAX && node.openCode(new Socket(address)).ok) codes += 1;
    return codes;
  };
  t.equal(filled('192.0.2.1'), CODES_PER_ADDRESS_MAX, 'one address leaves room for others');
  const others = CODES_MAX / CODES_PER_ADDRESS_MAX - 1;
  for (let i = 0; i < others; i++) t.equal(filled(`198.51.100.${i}`), CODES_PER_ADDRESS_MAX);
  t.match(node.openCode(new Socket('203.0.113.1')), { code: 'LIMIT_RATE' });
  node.stop();
  t.equal(network.timers, 0);
});

t.test('messages wait for a limited time while the other node cannot be reached', async (t) => {
  const network = new PairingNetwork();
  const [here, there] = [network.node(1), network.node(2)];
  const [fresh, known] = [new Socket(), new Socket()];
  await here.meet(known, opened(there, fresh));
  const other = [...network.nodes.keys()][1] ?? '';
  const turn = () => new Promise((resolve) => setImmediate(resolve));
  network.connected.delete(other);
  const waiting = here.pass(known, body);
  network.pass(PASS_RETRY_MS);
  await turn();
  t.same(fresh.heard, ['met']);
  network.connected.add(other);
  network.pass(PASS_RETRY_MS);
  t.ok((await waiting).ok);
  t.same(fresh.heard, ['met', 'passed']);
  network.connected.delete(other);
  const inVain = here.pass(known, body);
  for (let tries = 1; tries < PASS_TRIES_MAX; tries += 1) {
    network.pass(PASS_RETRY_MS);
    await turn();
  }
  t.match(await inVain, { code: 'LINK_ENDED' });
  const left = here.pass(known, body);
  here.leave(known);
  const second = new Socket();
  await here.meet(known, opened(here, second));
  network.pass(PASS_RETRY_MS);
  t.match(await left, { code: 'LINK_ENDED' }, 'a device that has left is not notified');
  t.same(second.heard, ['met'], 'nor is its next partner');
  t.same(fresh.heard, ['met', 'passed']);
});
