// Listens for nearby programs, and saves what they send. The agent uses this receiver for the person's own devices, and
// `rockpool nearby receive` also uses it for strangers.

import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import type { AddressInfo, Socket } from 'node:net';
import { createServer } from 'node:tls';
import { FILE_BYTES_MAX, MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { type ReceivedFile, withLocalFile } from '../../platform/saving/received-file.ts';
import { saveFile } from '../../platform/saving/save-file.ts';
import { removeLeftovers } from '../../platform/saving/temporary-files.ts';
import { unpackOrSave } from '../../platform/saving/unpack.ts';
import { handshake, type NearbyPeer, type Self } from './greeting.ts';
import type { Item } from './send-nearby.ts';
import {
  countField,
  type Fields,
  LONG_WAIT_MS,
  NearbyConnection,
  OPEN_KEY,
  SILENCE_MS,
  TLS,
  textField,
} from './wire.ts';

/**
 * The TCP ports are fixed so that a firewall rule can name them. `OWN_PORT` is for the person's own devices, and
 * `OPEN_PORT` is for receiving from anybody.
 */
export const OWN_PORT = 7621;
export const OPEN_PORT = 7622;

const CONNECTIONS_MAX = 16;
const UNSEEN_GREETINGS_MAX = 10;
const ITEMS_MAX = 100_000;
const NAME_CHARACTERS_MAX = 4096;
const KINDS = ['file', 'folder', 'text'] as const;

export interface Offer {
  readonly count: number;
  readonly size: number;
  readonly first: string;
  readonly kind: Item['kind'];
}

export interface Receiving {
  readonly self: Self;
  readonly directory: string;
  /** This port is used if no `port` is given. If another program uses this port, any free port is chosen. */
  readonly usualPort?: number;
  /** `port` and `host` say where to listen. By default, the receiver listens on all addresses. */
  readonly port?: number | undefined;
  readonly host?: string | undefined;
  /** If `strangers` is omitted, only the person's own devices are served. Strangers are served one at a time. */
  readonly strangers?: {
    onStranger(other: NearbyPeer): void;
    /** Asks the person whether to accept the offer. `over` aborts when the answer is no longer needed. */
    confirm(other: NearbyPeer, offer: Offer, over: AbortSignal): Promise<boolean>;
    /** Called when somebody may be trying to guess the digits. No stranger is served after that. */
    onGuessing(): void;
  };
  /** If this callback is omitted, a text is saved as a file. */
  onText?(text: string, from: NearbyPeer): void;
  onProgress?(item: Item, bytes: number): void;
  onSaved(item: Item, path: string, from: NearbyPeer): void;
  /** Called when a sender that completed the handshake has finished or failed. */
  onEnd(from: NearbyPeer, end: { readonly isAccepted: boolean; readonly error?: unknown }): void;
}

export async function startReceiver(receiving: Receiving) {
  await removeLeftovers(receiving.directory);
  const sockets = new Set<Socket>();
  const running = new Set<Promise<void>>();
  const state = { isServingOne: false, unseen: 0 };
  const server = createServer({
    ...TLS,
    pskCallback: () => OPEN_KEY,
    handshakeTimeout: SILENCE_MS,
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.on('connection', (socket: Socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
  });
  server.on('tlsClientError', (_error, socket) => socket.destroy());
  server.on('secureConnection', (socket) => {
    const served = serve(new NearbyConnection(socket), receiving, state).finally(() =>
      running.delete(served),
    );
    running.add(served);
  });
  const { port, usualPort = 0, host } = receiving;
  const listen = (at: number) =>
    once(server.listen({ port: at, ...(host && { host }) }), 'listening').catch(
      (cause: unknown) => {
        throw new AgentError('NEARBY_PORT', `port ${at}`, { cause });
      },
    );
  await (port === undefined ? listen(usualPort).catch(() => listen(0)) : listen(port));
  return {
    port: (server.address() as AddressInfo).port,
    /** Stops listening, and resolves once incomplete files are removed. */
    async close() {
      server.close();
      for (const socket of sockets) socket.destroy();
      await Promise.all(running);
    },
  };
}

interface Strangers {
  isServingOne: boolean;
  /** Counts the handshakes whose digits were never shown to the person. */
  unseen: number;
}

/** [NEAR-3] Serves one sender's connection, and never rejects. */
async function serve(wire: NearbyConnection, receiving: Receiving, state: Strangers) {
  const { strangers } = receiving;
  // A failure to send is ignored, because a sender that has disconnected needs no refusal.
  const refuse = (reason: string) => wire.send('refusal', { reason }).catch(() => {});
  state.unseen++;
  const other = await handshake(wire, 'receiver', receiving.self)
    .then((greeted) => wire.receive('ask').then(() => greeted))
    // A failed handshake is not reported, because anybody on the network can connect and then break off.
    .catch(() => undefined);
  if (other === undefined) return wire.abort();
  // [NEAR-1] Handshakes whose digits were never shown are limited, because a man in the middle could reconnect until
  // the digits match those that the sender shows.
  const isGuessed = state.unseen > UNSEEN_GREETINGS_MAX;
  state.unseen--;
  if (!other.isOwn && (strangers === undefined || state.isServingOne || isGuessed)) {
    await refuse(strangers === undefined ? 'ownOnly' : 'busy');
    if (isGuessed) strangers?.onGuessing();
    return wire.close();
  }
  state.isServingOne ||= !other.isOwn;
  const end: { isAccepted: boolean; error?: unknown } = { isAccepted: false };
  try {
    if (!other.isOwn) strangers?.onStranger(other);
    await wire.send('listening');
    const offer = offerOf(await wire.receive('offer', LONG_WAIT_MS));
    if (offer.kind !== 'text' || offer.count > 1) await receiving.self.pace?.('down', 0);
    const over = AbortSignal.any([wire.closed, AbortSignal.timeout(LONG_WAIT_MS)]);
    if (!other.isOwn && !(await strangers?.confirm(other, offer, over)))
      throw new AgentError(over.aborted ? 'NEARBY_BROKEN' : 'NEARBY_DECLINED');
    await wire.send('accepted');
    end.isAccepted = true;
    for (let count = 0, remainingBytes = offer.size; count < offer.count; count++) {
      const item = itemOf(await wire.receive('item'), remainingBytes);
      if (count === 0 && (item.kind !== offer.kind || item.name !== offer.first))
        throw new AgentError('NEARBY_BROKEN');
      await receiveItem(wire, item, other, receiving);
      remainingBytes -= item.size;
    }
  } catch (error) {
    end.error = error;
    const isPaused = failureOf(error)?.code === 'NEARBY_PAUSED';
    await refuse(isPaused ? 'paused' : end.isAccepted ? 'notSaved' : 'declined');
  }
  if (!other.isOwn) state.isServingOne = false;
  wire.close();
  receiving.onEnd(other, end);
}

function kindOf(fields: Fields): Item['kind'] {
  const kind = KINDS.find((it) => it === fields['kind']);
  if (kind === undefined) throw new AgentError('NEARBY_BROKEN');
  return kind;
}

function offerOf(fields: Fields): Offer {
  return {
    count: countField(fields, 'count', ITEMS_MAX),
    size: countField(fields, 'size', Number.MAX_SAFE_INTEGER),
    first: textField(fields, 'first', NAME_CHARACTERS_MAX),
    kind: kindOf(fields),
  };
}

/** Parses an item's header. The item's size may not exceed the remaining bytes of the offer that the person has accepted. */
function itemOf(fields: Fields, remainingBytes: number): Item {
  const [kind, name] = [kindOf(fields), textField(fields, 'name', NAME_CHARACTERS_MAX)];
  const bytesMax = kind === 'text' ? MESSAGE_TEXT_BYTES_MAX : FILE_BYTES_MAX;
  const size = countField(fields, 'size', Math.min(bytesMax, remainingBytes));
  return { kind, name, size, isNameDecoded: fields['isNameDecoded'] === true };
}

async function receiveItem(
  wire: NearbyConnection,
  item: Item,
  from: NearbyPeer,
  receiving: Receiving,
) {
  const { kind, name, isNameDecoded = false } = item;
  const { directory, onText } = receiving;
  const read: ReceivedFile['read'] = async (_offset, length) => {
    const slice = await wire.receiveSlice(kind === 'text' ? undefined : receiving.self.pace);
    if (slice.length !== length) throw new AgentError('NEARBY_BROKEN');
    return slice;
  };
  const options = { directory, onBytes: (bytes: number) => receiving.onProgress?.(item, bytes) };
  if (kind === 'text' && onText !== undefined) {
    onText(item.size === 0 ? '' : new TextDecoder().decode(await read(0, item.size)), from);
  } else if (kind !== 'folder') {
    const path = await saveFile({ ...item, read }, { ...options, isNameDecoded });
    receiving.onSaved(item, path, from);
  } else {
    // The archive is saved to disk first, because unpacking reads an archive out of order.
    const archive = await saveFile({ ...item, name: `${name}.part`, read }, options);
    const { path, notUnpacked } = await withLocalFile(archive, `${name}.tar`, (file) =>
      unpackOrSave(file, name, { directory }),
    ).finally(() => rm(archive, { force: true }));
    receiving.onSaved({ ...item, kind: notUnpacked ? 'file' : kind }, path, from);
  }
  await wire.send('saved');
}
