// Makes a member with a browser and an agent, both from the package. Only the old messages are written directly into the stores.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { recordIn, seeded, writtenPeriod } from '@rockpool/client-core/testing';
import { AgentProcess, type connect, openEngineStore } from '@rockpool/desktop/testing';
import { AgentDevice, becomes, Person, RunningCluster } from '@rockpool/e2e';
import { writeRows } from '../conversation/filled-browser.ts';
import { EngineDevice } from '../mailbox/engine-device.ts';
import { openMeasuredBrowser } from '../transfer/measured-browser.ts';
import { commandIn } from './packed.ts';
import { settled, threadsMeter } from './stopwatch.ts';

export const USUAL = { pools: 3, members: 4, messages: 5_000, files: 20, folderFiles: 100 };
/** Has the members, the files and half of the messages. */
export const POOL = 'Harbour';
/** Has no history, and a neighbour whose agent is online. */
export const SMALL_POOL = 'Allotment';
const DAY_MS = 86_400_000;
/** The written messages have no signatures, so they end before the 30 days that a device uploads. */
const WRITTEN = { agoMs: 31 * DAY_MS, spanMs: 365 * DAY_MS };
const FILE_BYTES_MAX = 8_192;
const QUIET_MS = 1_500;

export type Member = Awaited<ReturnType<typeof makeMember>>;

interface MemberOptions {
  /** The unpacked package. */
  readonly root: string;
  /** Multiplies USUAL. */
  readonly scale: number;
  readonly seed: number;
  /** Whether the browser gets the pools and their history too, which takes half of the time. */
  readonly hasPage: boolean;
}

/** `running` ends everything. The page is closed afterwards. */
export async function makeMember(
  running: AsyncDisposableStack,
  { root, scale, seed, hasPage }: MemberOptions,
) {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
  running.defer(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  const [rockpool, random] = [commandIn(root), seeded(seed)];
  const cluster = await RunningCluster.start({ nodes: 1, rockpool });
  const { origin } = running.adopt(cluster, (it) => it.discard());
  const browser = running.adopt(await openMeasuredBrowser(), (it) => it.close());
  const person = await Person.in(browser.context, 'Ada');
  const newAgent = async (name: string) => {
    const made = await AgentProcess.on(join(directory, name), [], rockpool);
    return running.adopt(made, (it) => it.end('SIGKILL').then(() => {}));
  };
  const packed: { connect: typeof connect } = await import(
    pathToFileURL(join(root, 'bin', 'library.mjs')).href
  );
  const { newPath, newFile, newFolder } = drawnFiles(directory, scale, random);
  const newFriend = (link: string) => joinAndLeave(newPath('friend'), link);

  await person.createAccount(await cluster.firstAdminLink(), 'Ada');
  const agent = await newAgent('agent');
  await AgentDevice.in(directory, agent).joinAccount(person, 2);
  await closePage(person);
  const library = await packed.connect({ data: agent.data });
  const names = Array.from({ length: scale * USUAL.pools - 1 }, (_, at) => `Pool ${at + 1}.`);
  await Promise.all([...names, POOL, SMALL_POOL].map((it) => succeeded(agent, 'pools', 'new', it)));
  // A backup would upload the written messages while actions are timed.
  await library.setMailbox(POOL, true);
  await library.setBackup(SMALL_POOL, true);
  const friends: Awaited<ReturnType<typeof newFriend>>[] = [];
  while (friends.length < scale * USUAL.members) {
    const { link } = await library.invite(POOL, { people: USUAL.members });
    friends.push(
      ...(await Promise.all(Array.from({ length: USUAL.members }, () => newFriend(link)))),
    );
  }
  await becomes(async () => (await library.members(POOL)).length, friends.length + 1);
  for (let at = 0; at < scale * USUAL.files; at++) await library.send(POOL, await newFile());
  const pools = [];
  for (const name of [...names, POOL]) pools.push((await library.say(name, 'Welcome.')).pool);
  const neighbour = await newAgent('neighbour');
  neighbour.start((await library.invite(SMALL_POOL)).link, '--name', 'Ben');
  await neighbour.event('linked');
  if (hasPage) {
    await person.open(origin);
    await person.page.locator('.pool-rail').getByRole('button', { name: POOL }).first().click();
    await person.reads('Welcome.');
  }
  await settled(
    threadsMeter(() => agent.pid),
    QUIET_MS,
  );

  await closePage(person);
  await agent.end('SIGTERM');
  await writeHistory({
    agent,
    person: hasPage ? person : undefined,
    pools,
    friends,
    scale,
    random,
  });
  agent.start();
  await agent.event('status');
  // Each pool gets updates, so that the page takes in the written rows of a pool that slept.
  for (const pool of pools) await library.say(pool, 'Back again.');
  const agentMs = threadsMeter(() => agent.pid);
  await settled(agentMs, QUIET_MS);
  return {
    ...{ root, origin, scale, random, person, agent, agentMs, library, friends, neighbour },
    ...{ connect: packed.connect, newPath, newFile, newFolder, newFriend },
    /** The search words for a written message of POOL. */
    oldWords: () => `#${Math.floor((random() * scale * USUAL.messages) / 2)}.`,
    ben: await packed.connect({ data: neighbour.data }),
  };
}

/** Resolves to the ids of somebody who has joined and is offline since. */
async function joinAndLeave(directory: string, link: string) {
  await using friend = await EngineDevice.open(directory, new URL(link).origin);
  await friend.createAccount(link);
  await friend.untilPool('the friend has joined', () => true);
  const { userId = '', deviceId = '' } = friend.rockpool.view().me ?? {};
  return { id: userId, deviceId };
}

/** The icon is a document of the same origin in which no engine runs. */
export const closePage = (person: Person) =>
  person.open(new URL('/icon.svg', person.page.url()).href);

function drawnFiles(directory: string, scale: number, random: () => number) {
  let made = 0;
  const newPath = (name: string) => join(directory, `${name}-${++made}`);
  const newFile = async (path = `${newPath('notes')}.bin`) => {
    const length = 1 + FILE_BYTES_MAX * random();
    await writeFile(
      path,
      Uint8Array.from({ length }, () => 256 * random()),
    );
    return path;
  };
  const newFolder = async () => {
    const path = newPath('folder');
    for (let at = 0; at < scale * USUAL.folderFiles; at++) {
      await mkdir(join(path, `part-${at % 10}`), { recursive: true });
      await newFile(join(path, `part-${at % 10}`, `file-${at}`));
    }
    return path;
  };
  return { newPath, newFile, newFolder };
}

interface History {
  readonly agent: AgentProcess;
  readonly person: Person | undefined;
  readonly pools: readonly { readonly id: string; readonly name: string }[];
  readonly friends: readonly { readonly deviceId: string }[];
  readonly scale: number;
  readonly random: () => number;
}

/** Both devices get the same rows. No engine may run on them. */
async function writeHistory({ agent, person, pools, friends, scale, random }: History) {
  const store = await openEngineStore(agent.data);
  for (const { id, name } of pools) {
    const stored = await store.rows.list(`record/${id}/`);
    // The newest chain entry that a record cites has all authors as members.
    const model = stored
      .map(([, row]) => recordIn(row).header)
      .reduce((a, b) => (b.poolSeq > a.poolSeq ? b : a));
    const others = friends.map(({ deviceId }) => Uint8Array.from(Buffer.from(deviceId, 'hex')));
    const ms = Date.now() - WRITTEN.agoMs;
    const headers = (name === POOL ? others : [model.device]).map((device) => {
      return { ...model, ms, device };
    });
    const count = Math.round((scale * USUAL.messages) / 2 / (name === POOL ? 1 : pools.length - 1));
    const rows = [...writtenPeriod(headers, count, WRITTEN.spanMs, undefined, 2 ** 31 * random())];
    await store.rows.write(rows);
    if (person !== undefined) await writeRows(person.page, rows);
  }
  await store.close();
}

/** Resolves to the command's output. */
export async function succeeded(agent: AgentProcess, ...args: readonly string[]): Promise<string> {
  const { code, out, errors } = await agent.run(args, { input: 'A text.' });
  if (code !== 0) throw new Error(`rockpool ${args.join(' ')} has ended with ${code}: ${errors}`);
  return out;
}

/** Resolves to somebody who has just joined POOL. */
export async function newcomer({ library, newFriend }: Member): Promise<string> {
  const { id } = await newFriend((await library.invite(POOL)).link);
  await becomes(async () => (await library.members(POOL)).some((it) => it.id === id), true);
  return id;
}

/** Resolves to the name of a new folder of the neighbour, once the member can join it. */
export async function offeredFolder({ library, ben, newFolder }: Member): Promise<string> {
  const { id, name } = await ben.folders.share(await newFolder(), { pool: SMALL_POOL });
  await becomes(async () => (await library.folders.list()).some((it) => it.id === id), true);
  return name;
}

/** Resolves to a new file of the neighbour, once the member knows of it. */
export async function offeredFile({ library, ben, newFile }: Member) {
  const sent = await ben.send(SMALL_POOL, await newFile());
  const newest = async () => (await library.messages({ pool: SMALL_POOL })).at(-1)?.entry;
  await becomes(newest, sent.entry);
  return sent;
}

export const inDays = (days: number) =>
  new Date(Date.now() + days * DAY_MS).toISOString().slice(0, 10);
