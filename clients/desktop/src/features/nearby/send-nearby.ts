// Sends files, folders or a text to a nearby program.

import { once } from 'node:events';
import { connect } from 'node:tls';
import type { FileSource } from '@rockpool/client-core';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { SLICE_BYTES_MAX } from '../../platform/frames.ts';
import { handshake, type NearbyPeer, type Self } from './greeting.ts';
import { LONG_WAIT_MS, NearbyConnection, OPEN_KEY, TLS } from './wire.ts';

const CONNECT_MS = 10_000;

export interface Item {
  readonly kind: 'file' | 'folder' | 'text';
  readonly name: string;
  readonly size: number;
  /** True if the name was decoded from bytes that are not UTF-8. */
  readonly isNameDecoded?: boolean;
}

export interface Sending {
  readonly self: Self;
  readonly items: readonly (Item & Pick<FileSource, 'read' | 'isUnchanged'>)[];
  readonly signal: AbortSignal;
  /**
   * Asks the person to confirm the digits, unless the receiver is a device of the same person. `over` aborts when the
   * receiver has disconnected.
   */
  confirm(other: NearbyPeer, over: AbortSignal): Promise<boolean>;
  onProgress(item: Item, bytes: number): void;
  onSaved(item: Item, to: NearbyPeer): void;
}

/** Resolves when the receiver has saved everything. */
export async function sendNearby(to: { address: string; port: number }, sending: Sending) {
  const { self, items, signal } = sending;
  // The transfer limits are checked first, so that nobody compares digits for a transfer that is paused.
  if (items.some(({ kind }) => kind !== 'text')) await self.pace?.('up', 0);
  const wire = await dial(to, signal);
  const abort = () => wire.abort();
  signal.addEventListener('abort', abort);
  try {
    const other = await handshake(wire, 'sender', self);
    // `ask` is sent before this person is asked, so that both people see the digits at the same time.
    await wire.send('ask');
    await wire.receive('listening');
    // [NEAR-3] Not even the names of the files are sent before the person has confirmed the digits.
    if (!other.isOwn && !(await sending.confirm(other, wire.closed))) {
      await wire.send('refusal', { reason: 'declined' });
      throw new AgentError('NEARBY_DECLINED');
    }
    const size = items.reduce((sum, item) => sum + item.size, 0);
    await wire.send('offer', {
      count: items.length,
      size,
      first: items[0]?.name,
      kind: items[0]?.kind,
    });
    await wire.receive('accepted', LONG_WAIT_MS);
    for (const item of items) {
      await sendItem(wire, item, sending);
      sending.onSaved(item, other);
    }
  } finally {
    signal.removeEventListener('abort', abort);
    wire.close();
  }
}

async function sendItem(
  wire: NearbyConnection,
  item: Sending['items'][number],
  { self, onProgress }: Sending,
) {
  const { kind, name, size, isNameDecoded } = item;
  await wire.send('item', { kind, name, size, isNameDecoded });
  // The answer is awaited from the start, because a receiver that cannot save reports the failure at once, and the
  // sender must read that report even though its writes fail.
  const saved = wire.receive('saved', 2 ** 31 - 1);
  saved.catch(() => wire.abort());
  for (let offset = 0; offset < size; offset += SLICE_BYTES_MAX) {
    const length = Math.min(SLICE_BYTES_MAX, size - offset);
    // A failed read becomes SEND_CHANGED below.
    const bytes = await item.read(offset, length).catch(() => undefined);
    const isLast = offset + length === size;
    if (bytes?.length !== length || (isLast && (await item.isUnchanged?.()) === false))
      throw new AgentError('SEND_CHANGED', name);
    await wire
      .sendSlice(bytes, kind === 'text' ? undefined : self.pace)
      .catch(async (error: unknown) => {
        if (failureOf(error)?.code !== 'NEARBY_PAUSED') await saved;
        throw error;
      });
    onProgress(item, offset + length);
  }
  const timer = setTimeout(() => wire.abort(), LONG_WAIT_MS);
  await saved.finally(() => clearTimeout(timer));
}

async function dial({ address, port }: { address: string; port: number }, signal: AbortSignal) {
  const socket = connect({
    ...{ ...TLS, host: address, port },
    pskCallback: () => ({ psk: OPEN_KEY, identity: 'rockpool' }),
    checkServerIdentity: () => undefined,
  });
  try {
    await once(socket, 'secureConnect', {
      signal: AbortSignal.any([signal, AbortSignal.timeout(CONNECT_MS)]),
    });
    return new NearbyConnection(socket);
  } catch (cause) {
    socket.destroy();
    throw new AgentError('NEARBY_UNREACHABLE', `${address}, port ${port}`, { cause });
  }
}
