// A node accepts a jump of its clock only when the others have confirmed it, which takes a second or more. A sign-up in that
// time would be signed on one day and checked on the next, so the story waits.
import { decodeServerFrame } from '@rockpool/protocol';
import { expect } from './visits.ts';

const NODES = ['1', '2', '3'];
const HOUR_MS = 3600 * 1000;

/** Nodes that are down are left out, because they read the clock when they start. */
export async function nodesHaveTheTime(origin: string): Promise<void> {
  for (const node of NODES) {
    const behindMs = async () => {
      const time = await timeOf(origin, node);
      return time === undefined ? 0 : Date.now() - time;
    };
    await expect.poll(behindMs, { message: `node ${node} has the time` }).toBeLessThan(HOUR_MS);
  }
}

function timeOf(origin: string, node: string): Promise<number | undefined> {
  const address = `${origin.replace(/^http/, 'ws')}/n/${node}/ws`;
  // Only Node's WebSocket takes headers, and the types are those of browsers.
  const socket = new WebSocket(address, { headers: { origin } } as never);
  socket.binaryType = 'arraybuffer';
  return new Promise<number | undefined>((resolve) => {
    socket.onerror = socket.onclose = () => resolve(undefined);
    socket.onmessage = ({ data }) => {
      const frame = decodeServerFrame(new Uint8Array(data));
      if (frame.ok && frame.value.type === 'hello') resolve(frame.value.time);
    };
  }).finally(() => socket.close());
}
