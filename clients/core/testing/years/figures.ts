// What a club has used of the servers' limits, and what its members' devices pay for everyday things.

import { toHex } from '@rockpool/protocol';
import {
  CHAIN_BYTES_MAX,
  CHAIN_ENTRIES_MAX,
  CHAIN_RESERVED_BYTES,
  CHAIN_RESERVED_ENTRIES,
  MAILBOX_STREAMS_MAX,
} from '@rockpool/protocol/limits';
import type { SearchResult } from '../../src/index.ts';
import { RECORD_LOGS_MAX } from '../../src/records/limits.ts';
import type { StoredChain } from '../fake-cluster.ts';
import type { FakeMailbox, StoredItem } from '../fake-mailbox.ts';
import { untilComplete } from '../files.ts';
import { BACKUP_POOL_LIMITS } from '../mailbox/memory-backups.ts';
import { type Club, FIRST_PHOTO, FIRST_TEXT } from './club.ts';
import { type Cost, noCost } from './metered-device.ts';

export type Figures = Awaited<ReturnType<typeof figuresOf>>;

export async function figuresOf(club: Club) {
  const { mailbox, pools, users } = club.world.cluster;
  const [items, mail] = [mailbox.backup, mailbox].map((it) => itemsOf(it, club));
  const streams = (kind: string) => streamsOf(items?.filter((it) => it.kind === kind));
  const percent = (used: number, max: number) => (100 * used) / max;
  const backup = {
    keyStreams: streams('key'),
    recordStreams: streams('records'),
    fileStreams: streams('file'),
    bytes: items?.reduce((sum, { data }) => sum + data.length, 0) ?? 0,
  };
  const logs = await club.visit(
    club.owner.computer,
    ({ openPool }) => [...openPool.logs.logs()].length,
  );
  const limitPercent = {
    backupStreams: percent(backup.keyStreams + backup.recordStreams, BACKUP_POOL_LIMITS.streams),
    backupFiles: percent(backup.fileStreams, BACKUP_POOL_LIMITS.files),
    backupItems: percent(items?.length ?? 0, BACKUP_POOL_LIMITS.items),
    mailStreams: percent(streamsOf(mail), MAILBOX_STREAMS_MAX),
    poolLogs: percent(logs, RECORD_LOGS_MAX),
    poolChain: fullestOf([...pools.values()], CHAIN_BYTES_MAX - CHAIN_RESERVED_BYTES),
    userChain: fullestOf([...users.values()], CHAIN_BYTES_MAX - CHAIN_RESERVED_BYTES),
  };
  return { backup, limitPercent, ...(await everydayCosts(club)), restore: await restore(club) };
}

function itemsOf({ disk }: FakeMailbox, { poolId }: Club): readonly StoredItem[] {
  return disk.items.filter(({ pool, isDeleted }) => pool === poolId && !isDeleted);
}

function streamsOf(items: readonly StoredItem[] = []): number {
  return new Set(items.map(({ account, kind, name }) => toHex(account) + kind + toHex(name))).size;
}

/** In percent of the chain entries or bytes that ordinary statements may use. */
function fullestOf(chains: readonly StoredChain<unknown>[], bytesMax: number): number {
  const shares = chains.flatMap(({ links }) => [
    links.length / (CHAIN_ENTRIES_MAX - CHAIN_RESERVED_ENTRIES),
    links.reduce((sum, it) => sum + it.envelope.length, 0) / bytesMax,
  ]);
  return 100 * Math.max(...shares);
}

/** On the owner's computer, which is as old as the pool. Its first two visits take in the news, and answer them. */
async function everydayCosts(club: Club): Promise<{ open: Cost; send: Cost }> {
  const { computer } = club.owner;
  for (let count = 0; count < 3; count++) await club.visit(computer);
  const open = computer.cost;
  await club.visit(computer, (client) => {
    computer.cost = noCost();
    return client.sendText('A measured text');
  });
  return { open, send: computer.cost };
}

/** Throws unless an empty phone, alone, shows the first day's message and photo. It signs out again. */
async function restore(club: Club): Promise<Cost> {
  const phone = club.newDevice(club.person(-1));
  return await club.visit(phone, async (client) => {
    const { rockpool, world } = client;
    const isRead = () => !client.pool.backup?.isFetching && client.openPool.isRead;
    await client.until('the backup is read', isRead, 600_000);
    const cost = { ...phone.cost };
    let found: SearchResult;
    do found = await client.succeeds(rockpool.search({ words: FIRST_TEXT }));
    while (found.progress < 1);
    if (found.hits.length === 0) throw new Error('an empty phone lacks the first message');
    const photo = client.files.find(({ name }) => name === FIRST_PHOTO);
    if (photo === undefined) throw new Error('an empty phone lacks the first photo');
    await client.succeeds(rockpool.fetchFile(club.poolId, photo.id));
    await untilComplete(client, photo.id);
    const file = await client.succeeds(rockpool.openFile(club.poolId, photo.id));
    const content = await world.time.settled(file.read(0, file.size));
    if (toHex(content) !== toHex(club.firstPhoto)) throw new Error('the first photo has changed');
    await client.succeeds(rockpool.signOut());
    return cost;
  });
}
