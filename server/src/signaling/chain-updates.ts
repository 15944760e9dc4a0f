// Tells sockets that an entry was added to a chain. The sockets get the entry itself and, if the entry makes a user a
// member, that user's chain, so that thousands of clients need not request both at the same moment. Clients verify
// pushed entries just like requested entries.

import {
  encodeCbor,
  type Head,
  type Ref,
  type ServerFrame,
  type StoredChainEntry,
} from '@rockpool/protocol';
import type { ChainName, ChainPage } from '../directory/queries.ts';
import type { HubSocket } from './hub-socket.ts';

/**
 * A new member's chain is pushed only up to this size. Clients request a longer chain themselves, since many already
 * have most of it.
 */
const PUSHED_CHAIN_BYTES_MAX = 16 * 1024;

export interface ChainReader {
  /** Resolves with the entries of a chain, starting at seq `from`. */
  page(chain: ChainName, ref: Ref, from: number): Promise<ChainPage | undefined>;
}

interface NewChainEntry {
  readonly chain: ChainName;
  readonly ref: Ref;
  readonly head: Head;
  /** The chain entry made this user a member. */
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

/** Resolves with an empty list if the entries are too large to send to everybody. */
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
  return bytes > PUSHED_CHAIN_BYTES_MAX ? [] : page.links;
}
