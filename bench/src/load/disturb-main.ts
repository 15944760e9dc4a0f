// Clients that behave badly towards the bench's own node until this process is stopped: disturb-main.ts PORT MEMBERS_FILE.
import { connect } from 'node:net';
import { SIGNAL_BODY_BYTES_MAX } from '@rockpool/protocol';
import { serveCalls } from '../harness/serve-calls.ts';
import { SIGNAL_BYTES } from '../signal/load-shape.ts';
import { LOOPBACK, sourceAddress } from '../signal/loopback.ts';
import { readMembers } from '../signal/members.ts';
import { RockpoolSocket } from '../signal/rockpool-socket.ts';

const SLOW_SIGNAL_EVERY_MS = 4;
const FLOODERS = 4;
const FLOOD_FRAMES_AT_ONCE = 1_000;
const HALF_OPEN = 3_000;

const port = Number(process.argv[2]);
const { origin, members } = readMembers(process.argv[3] ?? '');
let addresses = 0;

serveCalls({
  ready: () => '',
  /** For comparison: uses CPU time and leaves the node alone. */
  busyCore: () => {
    const again = (): unknown => setImmediate(again);
    again();
    return '';
  },
  /** A device reads nothing, while another one sends it 8 MiB a second. */
  slowReader: async () => {
    const [reader, sender] = await Promise.all([enter(FLOODERS), enter(FLOODERS + 1)]);
    reader.socket.stopReading();
    const signal = { ...reader.signal, body: new Uint8Array(SIGNAL_BODY_BYTES_MAX) };
    setInterval(() => sender.socket.post(signal), SLOW_SIGNAL_EVERY_MS);
    return '';
  },
  flood: () => {
    for (let at = 0; at < FLOODERS; at += 1) void flood(at);
    return '';
  },
  /** A third each send nothing, half of a request, and nothing after the upgrade. */
  halfOpen: async () => {
    for (let at = 0; at < HALF_OPEN; at += 3) {
      for (const text of ['', 'GET /ws HTTP/1.1\r\n']) {
        const localAddress = sourceAddress(addresses++);
        connect({ host: LOOPBACK, port, localAddress })
          .on('error', () => {})
          .write(text);
      }
      (await open()).stopReading();
    }
    return '';
  },
});

/** Sends signals and pings as fast as the node takes them, and returns from another address when it is cut off. */
async function flood(at: number): Promise<never> {
  for (;;) {
    const { socket, signal } = await enter(at);
    let isOpen = true;
    while (isOpen) {
      for (let i = 0; i < FLOOD_FRAMES_AT_ONCE; i += 1)
        socket.post(i % 2 ? signal : { type: 'ping' });
      isOpen = await socket.request({ type: 'ping' }).then(
        () => true,
        () => false,
      );
    }
    socket.terminate();
  }
}

function open(): Promise<RockpoolSocket> {
  return RockpoolSocket.open({ port, origin }, sourceAddress(addresses++));
}

/** Resolves to the socket of a device that is online, and a signal for that device. */
async function enter(at: number) {
  const member = members[at];
  if (member === undefined) throw new Error('too few members were prepared');
  const { pool, user, device } = member;
  const socket = await open();
  await socket.authenticate(user, device);
  await socket.request({ type: 'watch', pools: [pool] });
  const body = new Uint8Array(SIGNAL_BYTES);
  return { socket, signal: { type: 'signal', pool, to: device.id, body } as const };
}
