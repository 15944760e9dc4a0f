// Changes to the list of nodes, as commands of the meta group, [STO-13]: kind u8 | node id (16) | rest. Kind
// 1, the node's address has changed: address length u8 | address. 2, a node joins: its record [STO-11]. 3, a
// node must leave, and 4, it has left: no rest. 5, a node replaces another: id (16) of the former node |
// record of the new one. 6, its key is renewed: former fingerprint (32) | new fingerprint (32). Text is UTF-8.

import { ByteReader, ByteWriter, fromHex, toHex } from '../format/bytes.ts';
import { NodeError } from '../node-error.ts';
import { decodeNode, encodeNode, type MemberNode } from './meta-records.ts';

const KIND = {
  updateAddress: 1,
  add: 2,
  beginDeparture: 3,
  endDeparture: 4,
  replace: 5,
  renewKey: 6,
} as const;
const ADDRESS_BYTES_MAX = 255;

export type NodeCommand =
  | { readonly kind: 'updateAddress'; readonly id: string; readonly peerAddress: string }
  | {
      readonly kind: 'renewKey';
      readonly id: string;
      readonly former: string;
      readonly fingerprint: string;
    }
  | { readonly kind: 'add'; readonly node: MemberNode }
  | { readonly kind: 'beginDeparture' | 'endDeparture'; readonly id: string }
  | { readonly kind: 'replace'; readonly node: MemberNode; readonly former: string };

export function encodeNodeCommand(command: NodeCommand): Uint8Array {
  const id = 'node' in command ? command.node.id : command.id;
  const rest = restOf(command);
  return new ByteWriter(17 + rest.length)
    .u8(KIND[command.kind])
    .bytes(fromHex(id))
    .bytes(rest)
    .finish();
}

export function decodeNodeCommand(bytes: Uint8Array): NodeCommand | undefined {
  const reader = new ByteReader(bytes);
  const kind = reader.u8();
  const id = toHex(reader.bytes(16));
  switch (kind) {
    case KIND.updateAddress: {
      const peerAddress = textOf(reader.bytes(reader.u8()));
      return reader.complete && peerAddress !== undefined
        ? { kind: 'updateAddress', id, peerAddress }
        : undefined;
    }
    case KIND.add: {
      const node = nodeOf(id, reader.rest());
      return reader.complete && node !== undefined ? { kind: 'add', node } : undefined;
    }
    case KIND.beginDeparture:
      return reader.complete ? { kind: 'beginDeparture', id } : undefined;
    case KIND.endDeparture:
      return reader.complete ? { kind: 'endDeparture', id } : undefined;
    case KIND.replace: {
      const former = toHex(reader.bytes(16));
      const node = nodeOf(id, reader.rest());
      return reader.complete && node !== undefined ? { kind: 'replace', node, former } : undefined;
    }
    case KIND.renewKey: {
      const [former, fingerprint] = [toHex(reader.bytes(32)), toHex(reader.bytes(32))];
      return reader.complete ? { kind: 'renewKey', id, former, fingerprint } : undefined;
    }
    default:
      return undefined;
  }
}

function restOf(command: NodeCommand): Uint8Array {
  switch (command.kind) {
    case 'updateAddress': {
      const address = Buffer.from(command.peerAddress);
      if (address.length > ADDRESS_BYTES_MAX) {
        throw new NodeError('NODE_OPTIONS_INVALID', 'The peer address is too long.');
      }
      return new ByteWriter(1 + address.length).u8(address.length).bytes(address).finish();
    }
    case 'renewKey':
      return fromHex(command.former + command.fingerprint);
    case 'add':
      return encodeNode(command.node);
    case 'beginDeparture':
    case 'endDeparture':
      return new Uint8Array(0);
    case 'replace': {
      const node = encodeNode(command.node);
      return new ByteWriter(16 + node.length).bytes(fromHex(command.former)).bytes(node).finish();
    }
  }
}

function nodeOf(id: string, record: Uint8Array): MemberNode | undefined {
  const node = decodeNode(id, record);
  // Invalid UTF-8 would be encoded in a different way than it was received.
  const isText = node !== undefined && Buffer.from(encodeNode(node)).equals(record);
  return isText ? node : undefined;
}

function textOf(bytes: Uint8Array): string | undefined {
  const text = Buffer.from(bytes).toString();
  return Buffer.from(text).equals(bytes) ? text : undefined;
}
