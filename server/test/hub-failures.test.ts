// Random histories of three nodes that die, start again and lose messages, while devices move between them.

import { mock } from 'node:test';
import { toHex } from '@rockpool/protocol';
import fc from 'fast-check';
import t from 'tap';
import { PRESENCE_LEASE_MS } from '../src/signaling/presence.ts';
import { ANNA, BELA, FakeSocket, HubNetwork, POOL } from './kit/hub-network.ts';

const NODES = ['1', '2', '3'];
const TICK_MS = 500;
const step = fc.record({
  kind: fc.constantFrom('connect', 'connect', 'close', 'die', 'start', 'cut', 'tick', 'tick'),
  node: fc.constantFrom(...NODES),
  device: fc.constantFrom(11, 22, 23),
});

t.test('[HUB-1] after any failures, each socket knows exactly who is online', async (t) => {
  const { timers } = mock;
  timers.enable({ apis: ['setTimeout'] });
  t.teardown(() => timers.reset());
  const property = fc.asyncProperty(
    fc.array(step, { maxLength: 60, size: 'max' }),
    async (steps) => {
      const network = new HubNetwork();
      for (const node of NODES) network.node(node);
      let open: { readonly node: string; readonly socket: FakeSocket }[] = [];
      const tick = async () => {
        network.nowMs += TICK_MS;
        network.tick();
        timers.tick(TICK_MS);
        await new Promise(setImmediate);
      };
      for (const { kind, node, device } of steps) {
        const hub = network.hubs.get(node)?.hub;
        if (kind === 'tick') await tick();
        else if (kind === 'cut') network.cut = !network.cut;
        else if (kind === 'start' || kind === 'die') {
          network.kill(node);
          open = open.filter((it) => it.node !== node);
          if (kind === 'start') network.node(node);
        } else if (kind === 'close') {
          const closed = open.find((it) => it.node === node && it.socket.device[0] === device);
          if (closed !== undefined) hub?.detach(closed.socket);
          open = open.filter((it) => it !== closed);
        } else if (hub !== undefined) {
          const socket = new FakeSocket(device === 11 ? ANNA : BELA, device);
          hub.attach(socket);
          await hub.watch(socket, [POOL]);
          open.push({ node, socket });
        }
      }
      network.cut = false;
      for (let ms = 0; ms <= PRESENCE_LEASE_MS; ms += TICK_MS) await tick();
      network.close();
      const online = new Set(open.map(({ socket }) => toHex(socket.device)));
      return open.every(({ socket }) => socket.online.symmetricDifference(online).size === 0);
    },
  );
  await t.resolves(fc.assert(property));
});
