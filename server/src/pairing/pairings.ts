// Connects a new device with an existing device of an account, so that the account can add it. The new device gets a
// pairing code from its node, and waits. The existing device sends that code to any node, and from then on the nodes
// forward messages between the two devices, which verify them. All state is in memory and lasts only minutes.

import {
  accept,
  type Bytes,
  codeCharOfNode,
  encodeCbor,
  PAIRING_LIFE_MS,
  pairingCode,
  type Result,
  refuse,
  type ServerFrame,
  toHex,
} from '@rockpool/protocol';
import { HAND_OVER_CODE_DIGITS } from '@rockpool/protocol/limits';
import { encodeNodeMessage, type PairingMessage } from '../node-messages/node-messages.ts';
import { bytesOf } from '../node-states.ts';

/** Matches the private IPv4 ranges of RFC 1918. */
const PRIVATE_ADDRESS = /^(::ffff:)?(10|192\.168|172\.(1[6-9]|2\d|3[01]))\./;

/** These two limits bound the open pairing codes at one node, in total and per client address. */
export const CODES_MAX = 1000;
export const CODES_PER_ADDRESS_MAX = 100;
/** Devices end a pairing before it expires. If they do not, the node removes the pairing this long after its expiry. */
const CLEANUP_DELAY_MS = 10_000;
/** Another node has this long to answer whether a code is open there. */
export const MEET_TIMEOUT_MS = 2000;
/**
 * A broken connection between nodes comes back within seconds, so messages are retried for as long as clients wait for
 * an answer.
 */
export const PASS_RETRY_MS = 250;
export const PASS_TRIES_MAX = 20;
const CODE_TRIES_MAX = 8;

/** Pairing needs only these members of a client's socket. */
export interface PairingSocket {
  readonly from: { readonly address: string };
  /** Sends an encoded server frame to the client. */
  push(frame: Bytes): void;
}

export interface PairingsPorts {
  /** This is the node's own id in hex. */
  readonly self: string;
  /** Returns the ids, in hex, of the other nodes that are connected. */
  connected(): readonly string[];
  /** Returns false if the node is not connected or its queue is full. */
  send(node: string, message: Bytes): boolean;
  randomBytes(length: number): Bytes;
  /** Returns the wall-clock time in milliseconds. */
  nowMs(): number;
  /** Calls `run` once after the delay. The returned function cancels the timer. */
  after(delayMs: number, run: () => void): () => void;
}

/** A code serves either to add a new device, or to send a text or a file link to a page without an account. */
type CodeUse = 'device' | 'handOver';

/** The other device is either a socket of this node, or a pairing id at another node. */
type OtherSide = { readonly socket: PairingSocket } | { readonly node: string; readonly id: Bytes };

/** In this state, a new device has a code, and waits for another device to send it. */
interface Waiting {
  readonly step: 'waiting';
  readonly code: string;
  readonly cancel: () => void;
}
/** In this state, a device has sent a code that is not open at this node, and other nodes have been asked. */
interface Asking {
  readonly step: 'asking';
  readonly id: Bytes;
  /** These nodes have not answered yet. */
  readonly nodes: Set<string>;
  readonly settle: (met: Result<NewDevice>) => void;
}
interface Paired {
  readonly step: 'paired';
  readonly other: OtherSide;
  readonly cancel: () => void;
}
type PairingState = Waiting | Asking | Paired;

/** The account's existing device learns these facts about the new device. */
export interface NewDevice {
  readonly address: string;
  /** Is true if both devices connect from the same address. */
  readonly nearby: boolean;
}

export class Pairings {
  readonly #ports: PairingsPorts;
  readonly #states = new Map<PairingSocket, PairingState>();
  readonly #byCode = new Map<string, PairingSocket>();
  /** Maps a pairing id in hex to the local socket that is paired with a device at another node. */
  readonly #byId = new Map<string, PairingSocket>();

  constructor(ports: PairingsPorts) {
    this.#ports = ports;
  }

  /** Returns whether the socket has an open code, has sent another device's code, or is paired. */
  has(socket: PairingSocket): boolean {
    return this.#states.has(socket);
  }

  /** Issues a new pairing code to the socket's device. An earlier code of the socket becomes invalid. */
  openCode(
    socket: PairingSocket,
    use: CodeUse = 'device',
  ): Result<{ readonly code: string; readonly expiry: number }> {
    this.leave(socket);
    const code = this.#mayOpenCodeFor(socket.from.address) ? this.#freshCode(use) : undefined;
    if (code === undefined)
      return refuse('LIMIT_RATE', 'too many devices are waiting to be paired');
    const cancel = this.#ports.after(PAIRING_LIFE_MS, () => void this.#forget(socket));
    this.#states.set(socket, { step: 'waiting', code, cancel });
    this.#byCode.set(code, socket);
    return accept({ code, expiry: this.#ports.nowMs() + PAIRING_LIFE_MS });
  }

  /** Pairs the socket with the new device to which the code was issued. A code works once. */
  async meet(socket: PairingSocket, code: string): Promise<Result<NewDevice>> {
    if (this.#states.has(socket))
      return refuse('LINK_BUSY', 'this socket is already pairing a device');
    const newDevice = this.#byCode.get(code);
    if (newDevice === undefined) return this.#askOthers(socket, code);
    this.#pair(newDevice, { socket });
    this.#pair(socket, { socket: newDevice });
    newDevice.push(encodeFrame({ type: 'met' }));
    return accept(newDeviceAt(newDevice.from.address, socket.from.address));
  }

  /** Sends a message to the other device. Retries while the other device's node is not connected. */
  async pass(socket: PairingSocket, body: Bytes): Promise<Result<void>> {
    const state = this.#states.get(socket);
    for (let tries = 1; ; tries += 1) {
      // The socket may have been paired with another device meanwhile, which must not get this message.
      const isSamePairing = state?.step === 'paired' && this.#states.get(socket) === state;
      if (!isSamePairing)
        return refuse('LINK_ENDED', 'the socket is not paired with another device');
      if (this.#passOnce(state.other, body)) return accept(undefined);
      if (tries === PASS_TRIES_MAX)
        return refuse('LINK_ENDED', 'the node of the other device cannot be reached');
      await new Promise<void>((resolve) => void this.#ports.after(PASS_RETRY_MS, resolve));
    }
  }

  /** Ends the pairing of a socket that left, closed or timed out, and notifies the other device. */
  leave(socket: PairingSocket): void {
    const state = this.#forget(socket);
    if (state?.step === 'asking') {
      for (const node of state.nodes) this.#sendTo(node, { v: 1, type: 'part', id: state.id });
      state.settle(refuse('LINK_ENDED', 'this device ended the pairing'));
    }
    if (state?.step !== 'paired') return;
    const { other } = state;
    if ('node' in other) this.#sendTo(other.node, { v: 1, type: 'part', id: other.id });
    else this.#endAndNotify(other.socket);
  }

  /** Handles a message from another node. */
  receive(node: string, message: PairingMessage): void {
    if (message.type === 'meet') {
      this.#answerMeet(node, message);
      return;
    }
    const socket = this.#byId.get(toHex(message.id));
    const state = socket && this.#states.get(socket);
    if (socket !== undefined && state?.step === 'asking' && state.nodes.has(node)) {
      this.#onMeetAnswer(socket, state, node, message);
    } else if (message.type === 'met' || (message.type === 'pass' && socket === undefined)) {
      // The local device gave up, or this node restarted, so the other node is told to end the pairing.
      this.#sendTo(node, { v: 1, type: 'part', id: message.id });
    } else if (socket !== undefined && state?.step === 'paired' && isPairedWith(state, node)) {
      if (message.type === 'part') this.#endAndNotify(socket);
      else socket.push(encodeFrame({ type: 'passed', body: message.body }));
    }
  }

  stop(): void {
    for (const socket of [...this.#states.keys()]) this.#forget(socket);
  }

  /** Returns false if the other device's node is not connected. */
  #passOnce(other: OtherSide, body: Bytes): boolean {
    if ('node' in other)
      return this.#sendTo(other.node, { v: 1, type: 'pass', id: other.id, body });
    other.socket.push(encodeFrame({ type: 'passed', body }));
    return true;
  }

  #askOthers(socket: PairingSocket, code: string): Promise<Result<NewDevice>> {
    // The first character of a device's code identifies the node that issued it, though several nodes may share a
    // character.
    const mayKnow = (node: string) =>
      code.length === HAND_OVER_CODE_DIGITS || code[0] === codeCharOfNode(bytesOf(node));
    const nodes = this.#ports.connected().filter(mayKnow);
    if (nodes.length === 0)
      return Promise.resolve(refuse('LINK_UNKNOWN', 'no device waits under this code'));
    const id = this.#ports.randomBytes(16);
    return new Promise((resolve) => {
      const settle = (met: Result<NewDevice>) => {
        cancel();
        resolve(met);
      };
      const cancel = this.#ports.after(MEET_TIMEOUT_MS, () => {
        this.#forget(socket);
        settle(refuse('LINK_UNKNOWN', 'the node at which the code was created did not answer'));
      });
      const state: Asking = { step: 'asking', id, nodes: new Set(nodes), settle };
      this.#states.set(socket, state);
      this.#byId.set(toHex(id), socket);
      for (const node of nodes) {
        const asked = this.#sendTo(node, { v: 1, type: 'meet', id, code });
        if (!asked && this.#states.get(socket) === state) this.#codeUnknownAt(socket, state, node);
      }
    });
  }

  #onMeetAnswer(socket: PairingSocket, state: Asking, node: string, message: PairingMessage): void {
    if (message.type === 'met') {
      this.#pair(socket, { node, id: state.id });
      state.settle(accept(newDeviceAt(message.address, socket.from.address)));
    } else this.#codeUnknownAt(socket, state, node);
  }

  /** Refuses the code once none of the nodes that were asked knows it. */
  #codeUnknownAt(socket: PairingSocket, state: Asking, node: string): void {
    state.nodes.delete(node);
    if (state.nodes.size > 0) return;
    this.#forget(socket);
    state.settle(refuse('LINK_UNKNOWN', 'no device waits under this code'));
  }

  #answerMeet(node: string, { id, code }: Extract<PairingMessage, { type: 'meet' }>): void {
    const socket = this.#byCode.get(code);
    if (socket === undefined || this.#byId.has(toHex(id))) {
      this.#sendTo(node, { v: 1, type: 'part', id });
      return;
    }
    this.#pair(socket, { node, id });
    socket.push(encodeFrame({ type: 'met' }));
    this.#sendTo(node, { v: 1, type: 'met', id, address: socket.from.address });
  }

  #pair(socket: PairingSocket, other: OtherSide): void {
    this.#forget(socket);
    const cancel = this.#ports.after(PAIRING_LIFE_MS + CLEANUP_DELAY_MS, () => {
      this.leave(socket);
      socket.push(encodeFrame({ type: 'parted' }));
    });
    this.#states.set(socket, { step: 'paired', other, cancel });
    if ('id' in other) this.#byId.set(toHex(other.id), socket);
  }

  #endAndNotify(socket: PairingSocket): void {
    if (this.#forget(socket) !== undefined) socket.push(encodeFrame({ type: 'parted' }));
  }

  #forget(socket: PairingSocket): PairingState | undefined {
    const state = this.#states.get(socket);
    this.#states.delete(socket);
    if (state?.step === 'waiting') this.#byCode.delete(state.code);
    if (state?.step === 'asking') this.#byId.delete(toHex(state.id));
    if (state?.step === 'paired' && 'id' in state.other) this.#byId.delete(toHex(state.other.id));
    if (state !== undefined && state.step !== 'asking') state.cancel();
    return state;
  }

  #mayOpenCodeFor(address: string): boolean {
    if (this.#byCode.size >= CODES_MAX) return false;
    const own = [...this.#byCode.values()].filter(({ from }) => from.address === address);
    return own.length < CODES_PER_ADDRESS_MAX;
  }

  #freshCode(use: CodeUse): string | undefined {
    const self = bytesOf(this.#ports.self);
    for (let tries = 0; tries < CODE_TRIES_MAX; tries += 1) {
      const random = this.#ports.randomBytes(7);
      const code = use === 'device' ? pairingCode(self, random) : digitsOf(random);
      if (!this.#byCode.has(code)) return code;
    }
    return undefined;
  }

  #sendTo(node: string, message: PairingMessage): boolean {
    return this.#ports.send(node, encodeNodeMessage(message));
  }
}

function digitsOf(random: Bytes): string {
  const number = random.subarray(0, 6).reduce((sum, byte) => sum * 256 + byte, 0);
  return `${number % 10 ** HAND_OVER_CODE_DIGITS}`.padStart(HAND_OVER_CODE_DIGITS, '0');
}

function isPairedWith({ other }: Paired, node: string): boolean {
  return 'node' in other && other.node === node;
}

function newDeviceAt(address: string, from: string): NewDevice {
  // A client on the node's own machine counts as near any device on the local network, such as the phone of `rockpool
  // up --phone`.
  const isBesideNode = isLoopback(from) && (isLoopback(address) || PRIVATE_ADDRESS.test(address));
  return { address, nearby: address === from || isBesideNode };
}

/** The whole loopback range counts, because a machine reaches itself under several addresses. */
function isLoopback(address: string): boolean {
  return address === '::1' || /^(::ffff:)?127\./.test(address);
}

function encodeFrame(frame: ServerFrame): Bytes {
  return encodeCbor(frame);
}
