// [STBY-9] A standby sends the rows that only it has to the active mailbox, and deletes those that the active mailbox
// does not want.

import { decodeKnownFields, encodeCbor } from '@rockpool/protocol';
import { asBuffer } from '../rows.ts';
import { ANSWER_BYTES, bytesOfRow, offerAnswerSchema, type StoredRow } from './changes.ts';
import type { Replica } from './replica.ts';
import { type Transport, UnknownRequest } from './transport.ts';

const TIMEOUT_MS = 120_000;

interface Deps {
  readonly transport: Transport;
  readonly replica: Replica;
  /** `prune` must be called before any further change from the active mailbox is applied. */
  prune(keys: readonly Uint8Array[]): Promise<void>;
  progress(): Promise<void>;
}

/**
 * Sends the rows first, and an item's bytes only if the active mailbox asks for them, because it lacks most of these
 * items only because they have expired or were deleted. Rejects with NoSpace if the active mailbox is full.
 */
export async function handOver(deps: Deps, keys: readonly Uint8Array[]): Promise<void> {
  const { replica } = deps;
  const wanted = await offer(deps, await replica.rowsOf(keys));
  let [rows, bytes] = [[] as StoredRow[], 0];
  for (const [place, key] of wanted.entries()) {
    const row = await replica.read(asBuffer(key));
    if (row) rows.push(row);
    bytes += row ? bytesOfRow(row) : 0;
    if (bytes < ANSWER_BYTES && place < wanted.length - 1) continue;
    await offer(deps, rows);
    [rows, bytes] = [[], 0];
  }
}

/** Resolves with the keys of the items whose bytes are wanted. */
async function offer({ transport, prune, progress }: Deps, rows: readonly StoredRow[]) {
  if (rows.length === 0) return [];
  const body = await transport.ask('mail', TIMEOUT_MS, encodeCbor(rows)).catch((error: unknown) => {
    // [STBY-8] A mailbox of version 0.5.0 accepts no mail from standbys.
    if (!(error instanceof UnknownRequest)) throw error;
    return encodeCbor({ wanted: [], unwanted: rows.map(({ key }) => key) });
  });
  const answer = decodeKnownFields(body ?? Buffer.of(), offerAnswerSchema, Infinity);
  if (!answer.ok) throw new Error('the answer of the active mailbox cannot be read');
  await prune(answer.value.unwanted);
  await progress();
  return answer.value.wanted;
}
