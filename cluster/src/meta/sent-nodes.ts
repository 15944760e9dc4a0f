// Records of nodes as they travel between nodes. A list is: count u8 | for each node: id (16) | length u16 | record.

import { type ByteReader, ByteWriter, fromHex, toHex } from '../format/bytes.ts';
import { decodeNode, encodeNode, type MemberNode } from './meta-records.ts';

export function encodeNodes(nodes: readonly MemberNode[]): Uint8Array {
  const listed = nodes.map((node) => {
    const record = encodeNode(node);
    return new ByteWriter(18 + record.length)
      .bytes(fromHex(node.id))
      .u16(record.length)
      .bytes(record)
      .finish();
  });
  return Buffer.concat([Uint8Array.of(nodes.length), ...listed]);
}

export function readNodes(reader: ByteReader): readonly MemberNode[] | undefined {
  const count = reader.u8();
  const nodes: MemberNode[] = [];
  for (let at = 0; at < count; at += 1) {
    const node = decodeCanonicalNode(toHex(reader.bytes(16)), reader.bytes(reader.u16()));
    if (node === undefined) return undefined;
    nodes.push(node);
  }
  return nodes;
}

/** undefined also if the record is not encoded in the canonical way. */
export function decodeCanonicalNode(id: string, record: Uint8Array): MemberNode | undefined {
  const node = decodeNode(id, record);
  if (node === undefined || node.name.length > 255 || node.peerAddress.length > 255)
    return undefined;
  const isText = !`${node.name}${node.peerAddress}`.includes('\ufffd');
  return isText && Buffer.from(encodeNode(node)).equals(record) ? node : undefined;
}
