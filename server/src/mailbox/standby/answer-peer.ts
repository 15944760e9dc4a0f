// [STBY-4] [STBY-5] Answers the standbys' requests on the active mailbox.

import { decodeKnownFields, encodeCbor } from '@rockpool/protocol';
import type { Backups } from '../backup/backups.ts';
import { parseName, ROOT } from '../backup/names.ts';
import { Refusal } from '../refusal.ts';
import { followSchema } from './changes.ts';
import type { Feed } from './feed.ts';

export interface PeerRequest {
  /** The path is relative to /peer. */
  readonly path: string;
  readonly body: Uint8Array | undefined;
  /** Registers a callback that runs if the connection closes before the answer is sent. */
  whenGone(then: () => void): void;
}

export interface Answering {
  readonly feed: Feed;
  readonly backups: Pick<Backups, 'journal' | 'adopt' | 'reload'> | undefined;
  isErased(name: string): Promise<boolean>;
}

/** Resolves with the body of the answer, or rejects with a Refusal. */
export async function answerPeer(
  { feed, backups, isErased }: Answering,
  { path, body, whenGone }: PeerRequest,
): Promise<Uint8Array | undefined> {
  if (path === 'active') return undefined;
  if (path === 'follow') {
    const request = decodeKnownFields(body ?? Buffer.of(), followSchema, Infinity);
    if (!request.ok) throw new Refusal('malformed');
    return encodeCbor(await feed.follow(request.value, whenGone));
  }
  const [, kind, rest = ''] = /^(changes|pools|objects|erased)(?:\/(.+))?$/.exec(path) ?? [];
  const journal = backups?.journal;
  if (kind === undefined || !backups || !journal) throw new Refusal('unknown');
  const json = (value: unknown) => Buffer.from(JSON.stringify(value));
  if (path === 'pools') return json(await journal.folders(ROOT));
  const pool = kind === 'pools' ? /^[\da-f]{64}$/.exec(rest)?.[0] : parseName(rest)?.pool;
  if (pool === undefined) throw new Refusal('malformed');
  if (body === undefined)
    return kind === 'pools'
      ? json(await Array.fromAsync(journal.list(`${ROOT}${pool}/`)))
      : journal.get(rest);
  if (kind === 'pools') await backups.reload(pool);
  else if (kind === 'erased') await backups.adopt(pool, () => journal.remove(rest));
  else
    await backups.adopt(pool, async () => {
      if (!(await isErased(rest)) && !(await journal.putCopy(rest, body)))
        throw new Refusal('full');
    });
  return undefined;
}
