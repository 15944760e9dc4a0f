// Implements the socket port with the nodes of a fake cluster.

import type { SocketPort } from '../src/base/ports.ts';
import { FAKE_ORIGIN, type FakeCluster } from './fake-cluster.ts';
import { FakeNodeSocket } from './fake-node-socket.ts';

export function fakeSockets(cluster: FakeCluster, owner: object): SocketPort {
  return {
    origin: FAKE_ORIGIN,
    async request(path, body) {
      const { time, notify } = cluster;
      if (body && notify.roundTripMs > 0)
        await new Promise<void>((resolve) => time.after(notify.roundTripMs, resolve));
      return time.track(notify.answer(body, path));
    },
    open(path, events) {
      const { pathname } = new URL(path, FAKE_ORIGIN);
      const name = pathname.match(/^\/n\/([^/]+)\/ws$/)?.[1];
      const fits = (each: { readonly up: boolean; readonly name: string }) =>
        each.up && (name === undefined || each.name === name);
      const node = cluster.isKeptOut(owner) ? undefined : cluster.nodes.find(fits);
      const nowhere = { id: new Uint8Array(16), name: '', up: false };
      const socket = new FakeNodeSocket(cluster, node ?? nowhere, events, owner);
      if (node === undefined) cluster.time.defer(() => events.onClose(1006));
      else {
        cluster.sockets.add(socket);
        cluster.time.defer(() => socket.sendHello());
      }
      return socket;
    },
  };
}
