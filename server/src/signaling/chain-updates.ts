// Tells sockets that a link was added to a chain. They get the link itself and, if it makes a user a member, that user's
// chain, so that thousands of clients need not request them at the same moment. Clients verify these links like those they request.

import {
  encodeCbor,
  type Head,
  type Ref,
  type ServerFrame,
  type StoredChainEntry,
} from '@rockpool/protocol';
import type { ChainName, ChainPage } from '../directory/queries.ts';
import type { HubSocket } from './hub-socket.ts';

/** Longest chain of a new member that is sent. Clients request a longer one themselves: many already have most of it. */
const EVIDENCE_BYTES_MAX = 16 * 1024;

export interface ChainReader {
  /** The links of a chain, starting at seq `from`. */
  page(chain: ChainName, ref: Ref, from: number): Promise<ChainPage | undefined>;
}

interface NewChainEntry {
  readonly chain: ChainName;
  readonly ref: Ref;
  readonly head: Head;
  /** The user that the link made a member. */
  readonly joined?: Ref | undefined;
}

export async function pushChainUpdate(
  reader: ChainReader,
  { joined, ...place }: NewChainEntry,
  sockets: readonly HubSocket[],
): Promise<void> {
  if (sockets.length === 0) return;
  const changed: ServerFrame = { type: 'changed', ...place };
  const [chainEntry] = await chainEntriesFrom(reader, place.chain, place.ref, place.head[0]);
  const evidence = chainEntry && joined ? await chainEntriesFrom(reader, 'user', joined, 0) : [];
  const newest: ServerFrame = chainEntry === undefined ? changed : { ...changed, link: chainEntry };
  const full: ServerFrame = evidence.length === 0 ? newest : { ...newest, evidence };
  const frame = encodeCbor(full);
  for (const socket of sockets) socket.push(frame);
}

/** Empty if the links are too large to send to everybody. */
async function chainEntriesFrom(
  reader: ChainReader,
  chain: ChainName,
  ref: Ref,
  from: number,
): Promise<readonly StoredChainEntry[]> {
  const page = await reader.page(chain, ref, from);
  if (page === undefined || page.more) return [];
  let bytes = 0;
  for (const { envelope } of page.links) bytes += envelope.length;
  return bytes > EVIDENCE_BYTES_MAX ? [] : page.links;
}
