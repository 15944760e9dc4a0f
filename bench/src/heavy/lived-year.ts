// Makes a person who has used Rockpool for a year. Real engines act against a real cluster, whose clock begins in the past.
// Only the bulk of the messages is written directly into the stores.
import { KeyObject, sign } from 'node:crypto';
import { copyFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import {
  createDeviceKeys,
  deliveryStatus,
  type Platform,
  type PoolView,
} from '@rockpool/client-core';
import {
  FakeAuthenticator,
  recordIn,
  TestWorld,
  writtenPeriod,
} from '@rockpool/client-core/testing';
import { nodeHttp, nodeSockets, systemClock } from '@rockpool/desktop/testing';
import { RunningCluster } from '@rockpool/e2e';
import { deviceId, toHex } from '@rockpool/protocol';
import { NEWEST_TEXT } from '../conversation/filled-browser.ts';
import type { PersonSize } from '../harness/bench.ts';
import { EngineDevice, succeed } from '../mailbox/engine-device.ts';
import { Traffic, untilQuiet } from './quiet.ts';

const DAY_MS = 86_400_000;
const WRITTEN_MS = 366 * DAY_MS;
/** The written messages end before the 30 days that a device uploads. */
const WRITTEN_AGO_MS = 31 * DAY_MS;
/** Friends who write in every pool. */
const REGULARS = 5;
const SHARE_IN_CHATS = 0.2;
/** Below the node's limits for one address and for one invite (GW-10). They are spread evenly. */
const CHATS_PER_MINUTE = { all: 30, ofPool: 25 };
const CHATS_AT_ONCE = 5;
const QUIET_MS = 2_000;
const BACKUP_QUIET_MS = 12_000;
export const LAST_TEXT = 'See you.';
/** A node has read its new time by then. */
const CLOCK_READ_MS = 1_500;
const CLOCK = new URL('../../../e2e/kit/machines/machine-clock-main.ts', import.meta.url);

/** By device (hex). They sign the written messages. */
const signingKeys = new Map<string, KeyObject>();

function signAs(device: Uint8Array, message: Uint8Array): Uint8Array {
  const key = signingKeys.get(toHex(device));
  if (key === undefined) throw new Error('the key of an author is missing');
  return sign('sha256', message, { key, dsaEncoding: 'ieee-p1363' });
}

type Device = ReturnType<Year['device']>;

/** The cluster, and devices in memory that share its clock and reach each other over fake connections. */
class Year {
  /** Clusters start in turn, because the first one may build the web client. */
  static #starting: Promise<RunningCluster> | undefined;
  readonly #world = new TestWorld();
  readonly #running: AsyncDisposableStack;
  readonly #directory: string;
  #cluster: RunningCluster | undefined;
  #agoMs = 0;

  constructor(running: AsyncDisposableStack, directory: string) {
    this.#running = running;
    this.#directory = directory;
    const nowMs = () => Date.now() - this.#agoMs;
    Object.assign(this.#world.time, { ...systemClock, nowMs });
  }

  async begin(agoMs: number): Promise<RunningCluster> {
    const clock = join(this.#directory, 'clock.mts');
    await copyFile(CLOCK, clock);
    await this.goTo(agoMs);
    const env = { NODE_OPTIONS: `--import=${pathToFileURL(clock)}` };
    const launch = () => RunningCluster.start({ nodes: 1, env });
    Year.#starting = Year.#starting?.then(launch) ?? launch();
    this.#cluster = await Year.#starting;
    return this.#running.adopt(this.#cluster, (it) => it.discard());
  }

  async goTo(agoMs: number): Promise<void> {
    const path = join(this.#directory, 'shift');
    await writeFile(`${path}.new`, `0 0 ${-agoMs}`);
    await rename(`${path}.new`, path);
    this.#agoMs = agoMs;
    if (this.#cluster !== undefined) await sleep(CLOCK_READ_MS);
  }

  device(authenticator = new FakeAuthenticator()) {
    const origin = this.#cluster?.origin ?? '';
    const [place, traffic] = [this.#world.device(), new Traffic()];
    const pairs = new Map<string, CryptoKeyPair>();
    const keys = {
      get: async (name: string) => pairs.get(name),
      put: async (name: string, pair: CryptoKeyPair) => {
        pairs.set(name, pair);
        const point = new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey));
        signingKeys.set(toHex(deviceId(point)), KeyObject.from(pair.privateKey));
      },
      delete: async (name: string) => void pairs.delete(name),
    };
    const engine = new EngineDevice({
      ...place.platform(),
      poolsSleep: true,
      ...countedPorts(origin, traffic),
      keys: createDeviceKeys(crypto.subtle, keys, { exportable: true }),
      passkeys: authenticator.port(origin),
    });
    return Object.assign(this.#running.use(engine), { store: place.store, pairs, traffic, id: '' });
  }
}

/** Both devices are stopped afterwards. `running` ends the cluster. */
export async function liveYear(
  running: AsyncDisposableStack,
  directory: string,
  size: PersonSize,
  tell: (step: string) => void,
) {
  const year = new Year(running, directory);
  const cluster = await year.begin(WRITTEN_AGO_MS + WRITTEN_MS);
  tell('making pools');
  const passkey = new FakeAuthenticator();
  const [first, second] = [year.device(passkey), year.device(passkey)];
  const regulars = Array.from({ length: REGULARS }, () => year.device());
  const own = [first, second];
  await first.createAccount(await cluster.firstAdminLink());
  const pools = await createPools(first, regulars, size.pools);
  await start(second);
  succeed(await second.rockpool.signIn());
  await leave(second);
  tell('extending the sign-ins');
  await year.goTo(WRITTEN_AGO_MS + WRITTEN_MS - DAY_MS);
  // Devices that were online together would connect in every pool, which takes longer.
  for (const device of [...regulars, ...own]) await extend(device);

  await year.goTo(0);
  await start(first);
  for (const poolId of pools) await untilIn(first, poolId, 'the pool is listed', () => true);
  const chats = await createChats(year, first, pools, size.chats, tell);
  // Earlier, it would take connections that the partners need.
  await start(second);
  await settle(own);
  for (const poolId of pools) succeed(await first.rockpool.sendText(poolId, 'Welcome.'));
  await stop(own);
  tell('writing messages');
  const inChats = size.chats === 0 ? 0 : Math.round(size.messages * SHARE_IN_CHATS);
  const groups = pools.map((poolId) => ({ poolId, others: regulars.map(({ id }) => id) }));
  await writeHistory(own, groups, size.messages - inChats);
  await writeHistory(own, chats, inChats);

  tell('turning the mailbox on');
  // Each pool gets updates, so that both engines take in the written rows.
  await Promise.all(own.map(start));
  await first.until('the mailbox is known', ({ me }) => me?.mailbox !== undefined);
  succeed(await first.rockpool.setRestorable(true));
  const lastPool = pools.at(-1) ?? '';
  for (const { poolId } of [...chats, ...groups]) {
    succeed(await first.rockpool.setMailbox(poolId, true));
    succeed(await first.rockpool.sendText(poolId, poolId === lastPool ? NEWEST_TEXT : LAST_TEXT));
    // A pool would open at its first unread message instead.
    first.rockpool.markShown(poolId, 'all');
  }
  await settle(own);
  await stop(own);
  return { origin: cluster.origin, first, second, lastPool, passkey };
}

/**
 * Uploads a text to the namespace of another pool than `lastPool`, and stops this running device. Resolves to the
 * text's address.
 */
export async function uploadNews(device: Device, lastPool: string, text: string): Promise<string> {
  const others = device.rockpool.view().pools.filter(({ id }) => id !== lastPool);
  const pool = others.find(({ chat }) => chat === undefined) ?? others[0];
  if (pool === undefined) throw new Error('a notification needs a second pool or a chat');
  const { entryId } = succeed(await device.rockpool.sendText(pool.id, text));
  await untilIn(device, pool.id, 'the text is in the mailbox', (it) =>
    it.entries.some(
      (entry) =>
        entry.kind === 'text' && entry.id === entryId && deliveryStatus(entry, it)?.isUploaded,
    ),
  );
  await device.stop();
  return `#/pools/${pool.id}/messages/${entryId}`;
}

/** Fills the backup of each pool from this running device, and stops it. */
export async function backUpAll(device: Device): Promise<void> {
  await device.until('the mailbox is known', ({ me }) => me?.mailbox !== undefined);
  for (const { id } of device.rockpool.view().pools) {
    succeed(await device.rockpool.setBackup(id, true));
    // A row of the list would show the newest unread message instead.
    device.rockpool.markShown(id, 'all');
  }
  await settle([device], BACKUP_QUIET_MS);
  await device.stop();
}

async function createPools(owner: Device, regulars: readonly Device[], count: number) {
  const pools: string[] = [];
  const links: string[] = [];
  while (pools.length < count) {
    const { poolId } = succeed(await owner.rockpool.createPool(`Pool ${pools.length + 1}`));
    const { link } = succeed(await owner.rockpool.invite(poolId, regulars.length));
    pools.push(poolId);
    links.push(link);
  }
  await leave(owner);
  for (const friend of regulars) {
    await friend.createAccount(links[0] ?? '');
    for (const link of links.slice(1))
      succeed(await friend.rockpool.acceptInvite(new URL(link).hash.slice(1)));
    await leave(friend);
  }
  return pools;
}

interface Conversation {
  readonly poolId: string;
  /** The devices (hex) of the other authors. */
  readonly others: readonly string[];
}

/** Each partner joins one of the pools, asks for a chat there, and goes away once it is open. */
async function createChats(
  year: Year,
  me: Device,
  pools: readonly string[],
  count: number,
  tell: (step: string) => void,
) {
  const links: string[] = [];
  for (const poolId of pools.slice(0, count))
    links.push(succeed(await me.rockpool.invite(poolId, Math.ceil(count / pools.length))).link);
  const createChat = async (at: number): Promise<Conversation> => {
    const [partner, shared = ''] = [year.device(), pools[at % pools.length]];
    await partner.createAccount(links[at % pools.length] ?? '');
    await untilIn(partner, shared, 'the partner has joined', () => true);
    succeed(await partner.rockpool.renameMe(`Friend ${at + 1}`, 0));
    const { poolId } = succeed(await partner.rockpool.startChat(shared, userOf(me)));
    succeed(await partner.rockpool.sendText(poolId, 'A word?'));
    await untilIn(me, poolId, 'the chat opens', ({ chat }) => chat?.state === 'open');
    succeed(await me.rockpool.sendText(poolId, 'Yes.'));
    const others = [idOf(partner)];
    await partner.stop();
    return { poolId, others };
  };
  const perMinute = Math.min(CHATS_PER_MINUTE.all, CHATS_PER_MINUTE.ofPool * pools.length);
  const [chats, startsMs]: [Conversation[], number[]] = [[], []];
  while (chats.length < count) {
    tell(`making chat ${chats.length + 1}`);
    const length = Math.min(CHATS_AT_ONCE, pools.length, count - chats.length);
    await sleep(Math.max(0, (startsMs.at(-1) ?? 0) + (length * 60_000) / perMinute - Date.now()));
    const batch = Array.from({ length }, () => createChat(startsMs.push(Date.now()) - 1));
    chats.push(...(await Promise.all(batch)));
  }
  return chats;
}

/** Spreads the messages evenly. In each period, each author has new logs. */
async function writeHistory(
  own: readonly Device[],
  conversations: readonly Conversation[],
  messages: number,
): Promise<void> {
  let [remaining, parts] = [messages, conversations.length];
  for (const { poolId, others } of conversations) {
    const stored = (await own[0]?.store.list(`record/${poolId}/`)) ?? [];
    // The newest chain entry that a record cites has all authors as members.
    const model = stored
      .map(([, row]) => recordIn(row).header)
      .reduce((a, b) => (b.poolSeq > a.poolSeq ? b : a));
    const headers = others.map((id) => ({
      ...model,
      ms: Date.now() - WRITTEN_AGO_MS,
      device: new Uint8Array(Buffer.from(id, 'hex')),
    }));
    const count = Math.round(remaining / parts--);
    remaining -= count;
    const rows = [...writtenPeriod(headers, count, WRITTEN_MS, signAs)];
    for (const { store } of own) await store.write(rows);
  }
}

const idOf = ({ rockpool }: Device) => rockpool.view().me?.deviceId ?? '';
const userOf = ({ rockpool }: Device) => rockpool.view().me?.userId ?? '';
const stop = (devices: readonly Device[]) => Promise.all(devices.map((it) => it.stop()));

function start(device: Device): Promise<void> {
  device.start();
  return device.until('a server answers', ({ server }) => server.status === 'online');
}

async function extend(device: Device): Promise<void> {
  await start(device);
  await device.until(
    'the sign-in is extended',
    ({ me }) => me?.devices.some((it) => it.isThis && it.expiryMs > Date.now()) === true,
  );
  await leave(device);
}

async function leave(device: Device): Promise<void> {
  await device.until('the device is signed in', ({ me }) => me !== undefined);
  device.id = idOf(device);
  await device.stop();
}

function settle(devices: readonly Device[], quietMs = QUIET_MS) {
  return Promise.all(
    devices.map(({ traffic, store }) =>
      untilQuiet(async () => ({ ...traffic.activity, rows: store.rows.size }), quietMs),
    ),
  );
}

function untilIn(device: Device, poolId: string, what: string, holds: (pool: PoolView) => boolean) {
  return device.until(what, ({ pools }) => pools.some((it) => it.id === poolId && holds(it)));
}

function countedPorts(origin: string, traffic: Traffic): Pick<Platform, 'sockets' | 'http'> {
  const [sockets, http] = [nodeSockets(origin), nodeHttp(origin)];
  return {
    http: {
      send(request) {
        traffic.onHttp(request.path);
        return http.send(request);
      },
    },
    sockets: {
      ...sockets,
      open: (path, events) =>
        sockets.open(path, {
          ...events,
          onFrame(frame) {
            traffic.onReceived(frame);
            events.onFrame(frame);
          },
        }),
    },
  };
}
