// Tests whether the TURN server works for this device. The test allocates a relayed address, as a connection would, and
// sends data to that address from another socket, as another device would.

import { createHash } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import type { RelayMeasurement, TurnServer } from '@rockpool/client-core';
import {
  ALLOCATE,
  type Attributes,
  CREATE_PERMISSION,
  DATA_INDICATION,
  decodeMessage,
  encodeRequest,
  REFRESH,
  readAddress,
  type TurnMessage,
} from './turn-message.ts';
import { parseTurnUrl, type TurnHost } from './turn-url.ts';

const TIMEOUT_MS = 5_000;
const RETRANSMIT_MS = 500;
/** This value of REQUESTED-TRANSPORT selects UDP. */
const UDP = Buffer.from([17, 0, 0, 0]);
/** This value of LIFETIME is 0 seconds, which deletes the allocation. */
const NO_LIFETIME = Buffer.alloc(4);

type Outcome = RelayMeasurement['outcome'];

/** Tests the first URL that this device can use. Never rejects. */
export async function tryRelay(turn: TurnServer): Promise<RelayMeasurement> {
  const url = turn.urls.find((each) => parseTurnUrl(each) !== undefined) ?? '';
  const server = parseTurnUrl(url);
  const outcome = server === undefined ? 'silent' : await tryServer(server, turn);
  return { url, outcome };
}

async function tryServer(server: TurnHost, turn: TurnServer): Promise<Outcome> {
  const socket = createSocket('udp4');
  // Socket errors are ignored, because the request times out if no server listens at the address.
  socket.on('error', () => {});
  try {
    const { address } = await lookup(server.hostname, { family: 4 });
    await new Promise<void>((connected) => socket.connect(server.port, address, connected));
    return await testAllocation(socket, turn);
  } catch {
    return 'silent';
  } finally {
    socket.close();
  }
}

async function testAllocation(socket: Socket, turn: TurnServer): Promise<Outcome> {
  // The first response is an error with the realm and nonce that the credentials need.
  const first = await request(socket, encodeRequest(ALLOCATE, { transport: UDP }));
  const { realm, nonce } = first?.attributes ?? {};
  if (first === undefined) return 'silent';
  if (realm === undefined || nonce === undefined) return 'refused';
  const username = Buffer.from(turn.username);
  const key = createHash('md5').update(`${turn.username}:${realm}:${turn.credential}`).digest();
  const signedRequest = (type: number, attributes: Attributes) => {
    return request(socket, encodeRequest(type, { ...attributes, username, realm, nonce }, key));
  };
  const allocation = await signedRequest(ALLOCATE, { transport: UDP });
  const { mapped, relayed } = allocation?.attributes ?? {};
  const relayedAddress = readAddress(relayed);
  if (allocation?.outcome !== 'success' || relayedAddress === undefined) return 'refused';
  // The server relays data only from addresses with a permission. The test sends from this device's own public address,
  // so that address gets the permission.
  const permission = await signedRequest(CREATE_PERMISSION, { peer: mapped });
  const outcome =
    permission?.outcome === 'success'
      ? (await relaysData(socket, relayedAddress))
        ? 'works'
        : 'closed'
      : 'sameNetwork';
  await signedRequest(REFRESH, { lifetime: NO_LIFETIME });
  return outcome;
}

/** Resolves to undefined if there is no response. */
function request(socket: Socket, datagram: Buffer): Promise<TurnMessage | undefined> {
  const transaction = datagram.subarray(8, 20);
  return sendUntil(
    socket,
    () => socket.send(datagram),
    (message) => message.outcome !== 'none' && message.transaction.equals(transaction),
  );
}

async function relaysData(
  socket: Socket,
  relayedAddress: { readonly address: string; readonly port: number },
): Promise<boolean> {
  const sender = createSocket('udp4');
  sender.on('error', () => {});
  const data = Buffer.from('rockpool tries its relay');
  try {
    const received = await sendUntil(
      socket,
      () => sender.send(data, relayedAddress.port, relayedAddress.address),
      ({ type, attributes }) => type === DATA_INDICATION && attributes.data?.equals(data) === true,
    );
    return received !== undefined;
  } finally {
    sender.close();
  }
}

/** Sends repeatedly until `socket` receives an expected message. Resolves to undefined after a timeout. */
function sendUntil(
  socket: Socket,
  send: () => void,
  isExpected: (message: TurnMessage) => boolean,
): Promise<TurnMessage | undefined> {
  return new Promise((resolve) => {
    const end = (message?: TurnMessage) => {
      clearInterval(retransmission);
      clearTimeout(timer);
      socket.off('message', receive);
      resolve(message);
    };
    const receive = (datagram: Buffer) => {
      const message = decodeMessage(datagram);
      if (message !== undefined && isExpected(message)) end(message);
    };
    socket.on('message', receive);
    const retransmission = setInterval(send, RETRANSMIT_MS);
    const timer = setTimeout(end, TIMEOUT_MS);
    send();
  });
}
