// Opens a pool of forty with three weekly series and five years of answers, and lists its coming dates. The engine runs over fakes.

import assert from 'node:assert/strict';
import {
  type MemoryStore,
  recordIn,
  TestWorld,
  writtenMembers,
  writtenPeriod,
  writtenSeries,
} from '@rockpool/client-core/testing';
import type { Bench, Contestant, Sample } from '../harness/bench.ts';

const [MEMBERS, SERIES, WEEKS] = [40, 3, 5 * 52];
const MESSAGES_PER_WEEK = 50;
const WEEK_MS = 7 * 24 * 3600 * 1000;
/** As in a page that has the pool on its screen. */
const ENTRIES_SHOWN = 500;

export const eventsBench: Bench = {
  name: 'events',
  summary: 'opens a pool with five years of answers to events, and lists its coming dates',
  defaultRounds: 9,
  missingRequirement: async () => undefined,
  contestants: async () => [
    { key: 'ours', description: 'with three series', measure: await prepare(SERIES) },
    { key: 'young', description: 'with series of half a year', measure: await prepare(SERIES, 26) },
    { key: 'plain', description: 'the same pool without events', measure: await prepare(0) },
  ],
  ratios: [
    { key: 'openToYoung', figure: 'openCpuMs', peer: 'young' },
    { key: 'openToPlain', figure: 'openCpuMs', peer: 'plain' },
  ],
};

async function prepare(series: number, weeks = WEEKS): Promise<Contestant['measure']> {
  const world = new TestWorld();
  const [device] = (await writtenMembers(world, MEMBERS)).devices;
  assert.ok(device);
  device.entriesShown = ENTRIES_SHOWN;
  const { store } = device;
  const headers = (await store.list('record/')).map(([, row]) => recordIn(row).header);
  await store.write([...writtenPeriod(headers, WEEKS * MESSAGES_PER_WEEK, WEEKS * WEEK_MS)]);
  if (series > 0) await store.write([...writtenSeries(headers, series, weeks)]);
  const rowsRead = countRows(store);
  return async (): Promise<Sample> => {
    rowsRead();
    const sinceOpening = cpuClock();
    const client = device.open();
    try {
      await client.until('it is read', () => {
        const [pool] = client.view.pools;
        return pool !== undefined && !pool.isReading && (pool.events?.length ?? 0) === series;
      });
      const [openCpuMs, openRows] = [sinceOpening(), rowsRead()];
      const sinceListing = cpuClock();
      const { dates } = await client.succeeds(client.rockpool.listEvents(client.pool.id));
      const listCpuMs = sinceListing();
      const answered = dates.filter(({ counts }) => counts.unanswered === 0).length;
      assert.ok(answered >= 7 * series, 'the list has the answers for the coming weeks');
      return { openCpuMs, openRows, listCpuMs, listRows: rowsRead() };
    } finally {
      await client.stop();
    }
  };
}

/** The returned function says how many rows were read since its last call. */
function countRows(store: MemoryStore): () => number {
  const [get, list] = [store.get.bind(store), store.list.bind(store)];
  let count = 0;
  store.get = (key) => get(key).finally(() => count++);
  store.list = async (prefix) => {
    const rows = await list(prefix);
    count += rows.length;
    return rows;
  };
  return () => {
    const read = count;
    count = 0;
    return read;
  };
}

function cpuClock(): () => number {
  const start = process.threadCpuUsage();
  return () => {
    const { user, system } = process.threadCpuUsage(start);
    return (user + system) / 1_000;
  };
}
