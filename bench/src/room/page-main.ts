// The app of the room bench, the same for each library. The host greets its guest, and sends what the guest asks for.
import { LIBRARIES, type Library, type Meeting, type Send } from './libraries.ts';

export interface Load {
  readonly count: number;
  readonly bytes: number;
  /** Whether the host sends all messages at once, without awaiting each. */
  readonly isBurst?: boolean;
}

const RANDOM_BYTES_MAX = 65_536;
const peer = Promise.withResolvers<Send>();
const greeted = Promise.withResolvers<number>();
let outgoing: Uint8Array<ArrayBuffer>[] = [];
let onBytes = (_bytes: Uint8Array<ArrayBuffer>) => {};

async function sendAll(isBurst: boolean): Promise<void> {
  const send = await peer.promise;
  if (isBurst) await Promise.all(outgoing.map(send));
  else for (const message of outgoing) await send(message);
}

async function digestOf(parts: Uint8Array<ArrayBuffer>[]): Promise<string> {
  const hash = await crypto.subtle.digest('SHA-256', await new Blob(parts).arrayBuffer());
  return new Uint8Array(hash).join();
}

const app = {
  /** A guest gets the milliseconds until the host's greeting. */
  async join(library: Library, place: Pick<Meeting, 'server' | 'room' | 'isHost'>) {
    const join = await LIBRARIES[library]();
    const startMs = performance.now();
    await join({
      ...place,
      onPeer(send) {
        if (place.isHost) send('hello');
        peer.resolve(send);
      },
      onMessage(data) {
        if (data === 'hello') greeted.resolve(performance.now());
        else if (typeof data === 'string') void sendAll(data === 'burst');
        else onBytes(data instanceof ArrayBuffer ? new Uint8Array(data) : (data as never));
      },
    });
    return place.isHost ? 0 : (await greeted.promise) - startMs;
  },

  /** Returns the digest of what the host will send. */
  prepare({ count, bytes }: Load): Promise<string> {
    outgoing = Array.from({ length: count }, () => new Uint8Array(bytes));
    for (const message of outgoing) {
      for (let at = 0; at < bytes; at += RANDOM_BYTES_MAX)
        crypto.getRandomValues(message.subarray(at, at + RANDOM_BYTES_MAX));
    }
    return digestOf(outgoing);
  },

  async fetch({ count, bytes, isBurst }: Load) {
    const send = await peer.promise;
    const parts: Uint8Array<ArrayBuffer>[] = [];
    let missing = count * bytes;
    const startMs = performance.now();
    const endMs = await new Promise<number>((resolve) => {
      onBytes = (part) => {
        parts.push(part);
        missing -= part.length;
        if (missing <= 0) resolve(performance.now());
      };
      send(isBurst ? 'burst' : 'each');
    });
    return { ms: endMs - startMs, digest: await digestOf(parts) };
  },
};

declare global {
  var roomApp: typeof app;
}
globalThis.roomApp = app;
