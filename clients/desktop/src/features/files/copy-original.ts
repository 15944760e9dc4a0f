// Gives the agent a copy of something that it has read in place so far. The offer stays the same.

import type { AgentConnection } from '../../agent/control-client.ts';
import { failureOf } from '../../platform/failure.ts';
import type { FileToSend, ItemToSend } from '../../platform/sending/file-to-send.ts';
import type { FileState } from './file-types.ts';
import { copyOpenFile, type OfferOptions, offerItem } from './offer.ts';
import { FILES } from './requests.ts';

export interface OfferInPlace {
  readonly entryId: string;
  readonly item: ItemToSend;
  /** If it is still open. Otherwise the item is read by its path. */
  readonly file?: FileToSend | undefined;
}

/** Resolves to false if the content is no longer that of the offer, or cannot be read. */
export async function copyOriginal(
  agent: AgentConnection,
  { entryId, item, file }: OfferInPlace,
  offerOptions: OfferOptions,
): Promise<boolean> {
  const options = { ...offerOptions, again: false, isInPlace: false };
  const { pool } = options.to;
  if (file !== undefined && !(await file.isUnchanged().catch(() => false))) return false;
  try {
    const copy = await (file
      ? copyOpenFile(agent, file, options)
      : offerItem(agent, item, options));
    // Only the hash shows that a file was rewritten with the same size and time. Nobody asked to send that content.
    if (!copy.isEarlier) await retractOffer(agent, pool, copy.entryId);
  } catch (error) {
    if (['SEND_CHANGED', 'SEND_UNREADABLE'].includes(failureOf(error)?.code ?? '')) return false;
    throw error;
  }
  return (await stateOfOffer(agent, pool, entryId)) === 'here';
}

/** The agent checks the original first. Undefined if the offer was retracted. */
export async function stateOfOffer(
  agent: AgentConnection,
  pool: string,
  entry: string,
): Promise<FileState | undefined> {
  try {
    return (await agent.request(FILES.findFile, { choice: entry, pool })).state;
  } catch (error) {
    if (failureOf(error)?.code === 'FILE_UNKNOWN') return undefined;
    throw error;
  }
}

export async function retractOffer(agent: AgentConnection, pool: string, entry: string) {
  await agent.request(FILES.changeFile, { action: 'retract', pool, entry });
}
