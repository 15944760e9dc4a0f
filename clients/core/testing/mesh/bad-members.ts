// Members that lie or drop. They run the same program as all others, and what it sends is changed on its way out.

import { type Bytes, type ChannelFrame, encodeCbor, readChannelFrame } from '@rockpool/protocol';
import type { Device } from './device.ts';

interface Vice {
  /** Undefined drops the frame. */
  control(frame: ChannelFrame, pool: readonly Device[]): ChannelFrame | undefined;
  bulk(frame: Bytes): Bytes | undefined;
}

/** Devices that a liar claims to be connected with. */
const CLAIMED_LINKS_MAX = 40;

function withOtherEnd(bytes: Bytes): Bytes {
  return bytes.map((byte, at) => (at === bytes.length - 1 ? byte ^ 1 : byte));
}

function without(...types: readonly string[]): Vice['control'] {
  return (frame) => (types.includes(frame.type) ? undefined : frame);
}

const VICES = {
  'sends no records and blocks': { control: without('records', 'early'), bulk: () => undefined },
  'forges records and blocks': {
    control: (frame) =>
      frame.type === 'records'
        ? {
            ...frame,
            records: frame.records.map((it) => ({ ...it, record: withOtherEnd(it.record) })),
          }
        : frame,
    bulk: withOtherEnd,
  },
  'claims what it does not have': {
    control: (frame, pool) => {
      if (frame.type === 'have') return { ...frame, blocks: 2 ** 20 };
      if (frame.type === 'links') {
        const devices = pool.slice(0, CLAIMED_LINKS_MAX).map(({ device }) => device);
        return { ...frame, devices, relays: 1 };
      }
      if (frame.type !== 'vector') return frame;
      return { ...frame, entries: frame.entries.map(([a, b, length]) => [a, b, length + 3]) };
    },
    bulk: (frame) => frame,
  },
  'drops what it should relay': {
    control: without('signal', 'circuitData'),
    bulk: () => undefined,
  },
  'drops the blocks that it relays': { control: (frame) => frame, bulk: () => undefined },
  'changes what it relays': {
    control: (frame) => {
      if (frame.type === 'signal') return { ...frame, body: withOtherEnd(frame.body) };
      return frame.type === 'circuitData' ? { ...frame, piece: withOtherEnd(frame.piece) } : frame;
    },
    bulk: withOtherEnd,
  },
} satisfies Record<string, Vice>;

export type ViceName = keyof typeof VICES;
export const VICE_NAMES = Object.keys(VICES) as readonly ViceName[];

export function corrupt(device: Device, name: ViceName, pool: readonly Device[]): void {
  const vice: Vice = VICES[name];
  device.vice = name;
  device.machine.tamper = (label, bytes) => {
    if (label === 'bulk') return vice.bulk(bytes);
    const decoded = readChannelFrame(bytes);
    if (!decoded.ok) return bytes;
    const frame = vice.control(decoded.value, pool);
    return frame === decoded.value ? bytes : frame && encodeCbor(frame);
  };
}
