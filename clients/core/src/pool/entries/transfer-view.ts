// Builds the transfer state that a file's entry shows, from the data of the swarm, which downloads and serves files.

import { BLOCK_BYTES } from '@rockpool/protocol';
import type { TransferFacts } from '../../blocks/files/file-state.ts';
import type { FileEntry } from '../../view/entries.ts';

/** The state of a file that is offered, but not known to the swarm yet. */
const NO_TRANSFER: TransferFacts = {
  state: 'waiting',
  queued: false,
  onRequest: false,
  bytesHeld: 0,
  bytesPerSecond: 0,
  secondsLeft: undefined,
  users: [],
  bytesThroughServer: 0,
  completeDevices: new Set(),
  partlyOn: new Map(),
  withoutSpace: new Set(),
  bytesSent: 0,
  failure: undefined,
  marks: {},
  offers: new Map(),
};

export interface TransferPeople {
  /** Returns a user's name, or undefined if the user is outside this conversation and merely has the same file. */
  nameOf(userId: string): string | undefined;
  /** Returns the newest id (hex) of a device, if the device is still in use in this pool. */
  deviceInUse(device: string): string | undefined;
  /** Returns true if the device (hex id) is a recipient of this user's files. */
  isRecipient(device: string): boolean;
}

export function transferView(
  facts: TransferFacts | undefined,
  { key, size, isAutomatic }: { key: string; size: number; isAutomatic: boolean },
  { nameOf, deviceInUse, isRecipient }: TransferPeople,
): FileEntry['transfer'] {
  const known = facts ?? { ...NO_TRANSFER, onRequest: !isAutomatic };
  const { users, queued, onRequest, secondsLeft, failure, ...rest } = known;
  const { completeDevices, partlyOn, marks, offers, withoutSpace, ...plain } = rest;
  const lacking = [...withoutSpace].filter(({ device }) => !completeDevices.has(device));
  const names = [...new Set(lacking.map(({ user }) => user))].flatMap((user) => nameOf(user) ?? []);
  const completeOn = new Set([...completeDevices].flatMap((device) => deviceInUse(device) ?? []));
  const wasSent = offers.get(key) === 'sent';
  const devices = Math.max([...completeOn].filter(isRecipient).length, wasSent ? 1 : 0);
  let blocks = 0;
  for (const [device, { count }] of partlyOn) {
    if (isRecipient(device)) blocks = Math.max(blocks, count);
  }
  return {
    ...plain,
    ...marks,
    ...(devices === 0 && offers.has(key) ? { isUnsent: true } : {}),
    completeOn: completeOn.size + (plain.state === 'complete' ? 1 : 0),
    sources: users.flatMap((user) => nameOf(user) ?? []),
    delivery: { devices, bytes: devices > 0 ? size : Math.min(size, blocks * BLOCK_BYTES) },
    ...(completeOn.size > 0 ? { holders: [...completeOn] } : {}),
    ...(names.length > 0 ? { withoutSpace: names } : {}),
    ...(queued ? { queued } : {}),
    ...(onRequest ? { onRequest } : {}),
    ...(secondsLeft === undefined ? {} : { secondsLeft }),
    ...(failure === undefined ? {} : { failure }),
  };
}
