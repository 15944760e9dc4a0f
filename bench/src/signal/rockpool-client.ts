// A client for our node. It authenticates a member's device, watches the pool, and sends signals to other devices in it.
// Like the real client, it sends no ping after a signal as long as frames arrive (HUB-14).
import { equalBytes, toHex } from '@rockpool/protocol';
import { sourceAddress } from './loopback.ts';
import { type Member, readMembers } from './members.ts';
import { RockpoolSocket } from './rockpool-socket.ts';
import type { OpenClient } from './signal-client.ts';

export function rockpoolClients(ports: readonly number[], membersPath: string): OpenClient {
  const { origin, members } = readMembers(membersPath);
  const byId = new Map(members.map((member) => [toHex(member.device.id), member]));
  const memberOf = (id: string): Member => {
    const member = byId.get(id);
    if (member === undefined) throw new Error('no such member');
    return member;
  };
  return async (index, listener) => {
    const member = members[index];
    if (member === undefined) throw new Error(`${members.length} members were prepared`);
    const { pool, user, device } = member;
    const port = ports[index % ports.length] ?? 0;
    const socket = await RockpoolSocket.open({ port, origin }, sourceAddress(index));
    socket.onError = listener.onError;
    await socket.authenticate(user, device);
    await socket.request({ type: 'watch', pools: [pool] });
    const client = {
      id: toHex(device.id),
      send: ({ id }: { readonly id: string }, body: string) => {
        const to = memberOf(id).device.id;
        socket.post({
          type: 'signal',
          pool,
          to,
          body: new Uint8Array(Buffer.from(body, 'latin1')),
        });
      },
    };
    socket.onSignal = (frame) => {
      const from = toHex(frame.from);
      const sender = memberOf(from);
      const isCorrect =
        equalBytes(frame.pool[1], pool[1]) && equalBytes(frame.user[1], sender.user[1]);
      if (!isCorrect) listener.onError('a signal has a wrong pool or user');
      else listener.onSignal(client, from, Buffer.from(frame.body).toString('latin1'));
    };
    return client;
  };
}
