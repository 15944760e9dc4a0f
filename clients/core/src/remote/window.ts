// A desktop window talks to its agent as a tab talks to the engine's tab. This module adds the encoding for their
// WebSocket, and the handshake (`Welcome`). A separate entry point keeps it out of the web client's first load.

import { decode, encode, Tokenizer } from 'cborg';
import { isPlainObject } from './patch.ts';
import type { Packet } from './rpc.ts';

export { arrivalView, readArrival } from '../identity/arrival.ts';
export type * from './first-start.ts';
export type * from './window-requests/index.ts';
export { FOLDER_ROWS_MAX, IGNORE_RULES_CHARACTERS_MAX } from './window-requests/shared-folders.ts';

export const WINDOW_SOCKET_PATH = '/agent';
/**
 * The page offers two WebSocket subprotocols: this name, and the page's secret. So the agent decides whether to admit
 * the page before it reads any frame.
 */
export const WINDOW_SUBPROTOCOL = 'rockpool-window';
/** The fragment of the address that opens a window begins with this prefix, and ends with the token. */
export const TOKEN_FRAGMENT = '#window=';
/** This path is followed by the `blobName` of a file that the window has opened. */
export const WINDOW_FILES_PATH = '/files/';
/** The code with which the agent closes the socket when it stops: "going away" of RFC 6455. */
export const AGENT_STOPPED_CLOSE_CODE = 1001;

/** The result of `welcome`, which a window calls first. */
export interface Welcome {
  readonly protocol: number;
  /** After a reload, the page presents this secret instead of the token from its URL. Valid until the agent stops. */
  readonly key: string;
  /** A secret that is the same for each use of `key`. The page compares it, to notice another program on the port. */
  readonly proof: string;
  /** The address of the web client. */
  readonly origin: string;
  /** The window's drafts and small settings, which the window changes by calling `setValue`. */
  readonly values: Readonly<Record<string, string>>;
  /**
   * The fragment of the link with which `rockpool open` was called, without `#`. The fragment is sent only to a window
   * that presented a token.
   */
  readonly fragment?: string | undefined;
  /** Set if no agent runs yet, and `rockpool open` itself has questions. */
  readonly isFirstStart?: true;
}

export function encodePacket(packet: Packet): Uint8Array {
  // Map keys are not sorted, so that they keep the order that they have in the view.
  return encode(packet, { mapSorter: () => 0 });
}

/**
 * [ENC-3] Returns a tokenizer that stops the CBOR library after `itemsMax` items. Rockpool's own strict decoder cannot
 * be used for packets, because it refuses floats, booleans and unsorted keys.
 */
function countingTokenizer(bytes: Uint8Array, itemsMax: number) {
  // The bytes are wrapped in a plain Uint8Array, because the `slice` of a Node.js Buffer would not copy.
  const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  const tokens = new Tokenizer(plain, { allowUndefined: true, allowBigInt: true });
  let items = 0;
  return {
    done: () => tokens.done(),
    pos: () => tokens.pos(),
    next() {
      if (++items > itemsMax) throw new RangeError('the packet has too many items');
      return tokens.next();
    },
  };
}

/** Returns undefined if the bytes are not a packet, or have more than `itemsMax` items. The function never throws. */
export function decodePacket(
  bytes: Uint8Array,
  itemsMax = Number.POSITIVE_INFINITY,
): Packet | undefined {
  try {
    const packet: unknown = decode(bytes, { tokenizer: countingTokenizer(bytes, itemsMax) });
    const isPacket =
      Array.isArray(packet) && typeof packet[0] === 'number' && isPlainObject(packet[1]);
    return isPacket ? (packet as unknown as Packet) : undefined;
  } catch {
    return undefined;
  }
}
