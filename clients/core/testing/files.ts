// Steps that the tests of files share.

import { createHash } from 'node:crypto';
import type { FileEntry, FileSource, Id } from '../src/index.ts';
import type { TestClient } from './test-client.ts';

export const hashOf = (content: Uint8Array) => createHash('sha256').update(content).digest('hex');

/** Returns the id of the new entry. */
export async function offer(client: TestClient, file: FileSource, poolId = client.pool.id) {
  return (await client.succeeds(client.rockpool.offerFile(poolId, file))).entryId;
}

/** Undefined until the entry has arrived, in any pool. */
export function transferOf({ view }: TestClient, entryId: Id): FileEntry['transfer'] | undefined {
  const files = [...view.pools, view.ownPool].flatMap((pool) => pool?.files ?? []);
  return files.find(({ id }) => id === entryId)?.transfer;
}

export function untilComplete(client: TestClient, entryId: Id): Promise<void> {
  return client.until('complete', () => transferOf(client, entryId)?.state === 'complete');
}

export async function contentHash(client: TestClient, entryId: Id): Promise<string> {
  const file = await client.succeeds(client.rockpool.openFile(client.pool.id, entryId));
  return hashOf(await client.world.time.settled(file.read(0, file.size)));
}

/** The blocks that other devices request of this one, from now on. */
export function requestsTo({ engine }: TestClient): readonly number[] {
  const { exchange } = engine.swarm;
  const onFrame = exchange.onFrame.bind(exchange);
  const blocks: number[] = [];
  exchange.onFrame = (peer, frame, via) => {
    if (frame.type === 'request') blocks.push(frame.block);
    onFrame(peer, frame, via);
  };
  return blocks;
}
