// `npm run bench`: measures our code and comparable programs. Prints a table, or one line of JSON with --json, and writes
// the result to bench/results. Exit codes: 0 measured, 1 a measurement failed, 2 wrong arguments or a program is missing
// on this machine.
import { mkdir, writeFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { conversationBench } from './src/conversation/conversation-bench.ts';
import { desktopBench } from './src/desktop/desktop-bench.ts';
import { eventsBench } from './src/events/events-bench.ts';
import { everydayBench } from './src/everyday/everyday-bench.ts';
import { failoverBench } from './src/failover/failover-bench.ts';
import { editsBench } from './src/folder/edits-bench.ts';
import { folderBench } from './src/folder/folder-bench.ts';
import { listingBench } from './src/folder/listing-bench.ts';
import { openingBench } from './src/folder/opening-bench.ts';
import { groupsBench } from './src/groups/groups-bench.ts';
import { growthBench } from './src/growth/growth-bench.ts';
import {
  type Bench,
  type EverydayOptions,
  FAILOVER_DEFAULTS,
  type FailoverOptions,
  HEAVY_DEFAULTS,
  type HeavyOptions,
} from './src/harness/bench.ts';
import { interleavedRounds, type Rounds } from './src/harness/interleaved-rounds.ts';
import { failIfLeftOpen } from './src/harness/left-open.ts';
import { describeCommit, describeMachine } from './src/harness/machine.ts';
import { type BenchResult, resultOf } from './src/harness/result.ts';
import { tableOf } from './src/harness/table.ts';
import { heavyBench } from './src/heavy/heavy-bench.ts';
import { historyBench } from './src/history/history-bench.ts';
import { identityBench } from './src/identity/identity-bench.ts';
import { importBench } from './src/import/import-bench.ts';
import { liveBench } from './src/live/live-bench.ts';
import { loadBench } from './src/load/load-bench.ts';
import { mailboxBench } from './src/mailbox/mailbox-bench.ts';
import { meshBench } from './src/mesh/mesh-bench.ts';
import { needsBench } from './src/needs/needs-bench.ts';
import { photosBench } from './src/photos/photos-bench.ts';
import { raftBench } from './src/raft/raft-bench.ts';
import { joinBench, reconnectBench } from './src/reconnect/reconnect-bench.ts';
import { restBench } from './src/rest/rest-bench.ts';
import { roomBench } from './src/room/room-bench.ts';
import { scaleBench } from './src/scale/scale-bench.ts';
import { shareBench } from './src/share/share-bench.ts';
import { signalBench } from './src/signal/signal-bench.ts';
import { stunBench } from './src/stun/stun-bench.ts';
import { swarmBench } from './src/swarm/swarm-bench.ts';
import { transferBench } from './src/transfer/transfer-bench.ts';
import { wanBench } from './src/wan/wan-bench.ts';
import { webBench } from './src/web/web-bench.ts';
import { yearsBench } from './src/years/years-bench.ts';

const BENCHES: readonly Bench[] = [
  raftBench,
  conversationBench,
  desktopBench,
  eventsBench,
  everydayBench,
  failoverBench,
  folderBench,
  listingBench,
  openingBench,
  editsBench,
  groupsBench,
  growthBench,
  heavyBench,
  historyBench,
  identityBench,
  importBench,
  joinBench,
  liveBench,
  loadBench,
  mailboxBench,
  meshBench,
  needsBench,
  photosBench,
  reconnectBench,
  restBench,
  roomBench,
  scaleBench,
  shareBench,
  signalBench,
  stunBench,
  swarmBench,
  transferBench,
  wanBench,
  webBench,
  yearsBench,
];
const RESULTS = join(import.meta.dirname, 'results');
const ROUNDS_MAX = 100;
const SECONDS_MAX = 600;
const DEFAULT_ROUNDS = 5;
const DEFAULT_SECONDS = 4;
const SIZE_RANGES = {
  pools: [1, 50],
  chats: [0, 1_000],
  messages: [0, 1_000_000],
} as const;
/** Sockets and child processes have closed by then. */
const EXIT_GRACE_MS = 10_000;
const KILLS_MAX = 1_000;
const MINUTES_MAX = 600;
const USAGE = `usage: npm run bench -- NAME … [--json] [--rounds 5] [--seconds 4] | --list

  NAME         the bench to run; --list shows all
  --json       print one line of JSON; bench/results gets the result in any case
  --rounds N   the number of measurements of each contestant
  --seconds N  the duration of one measurement; share: N times 256 MiB and 500 files;
               folder: N times 256 MiB in 2,500 files, and 25,000 watched files; photos: N times 500 photos;
               listing: N times 5,000 files; folder-open: N times 25,000 files; folder-edits: N times 250 edits;
               scale: N times 5 seconds; heavy: the time at rest; years: the number of people
  --kills N    failover: how often a leader is killed (${FAILOVER_DEFAULTS.kills})
  --minutes N  failover: the time under full load in which elections are counted (${FAILOVER_DEFAULTS.minutes})
  --pools N, --chats N, --messages N
               heavy: the size of the person (${Object.values(HEAVY_DEFAULTS).join(', ')})
  --profiles DIRECTORY
               heavy: write a CPU profile of one more opening of each person there
  --seed N     everyday: draws the data (1)
  --parts LIST everyday: some of start, page, library, commands, files;
               transfer: some of browserBrowser, agentAgent, agentBrowser, browserAgent;
               import: command, or command,page
  --package FILE
               everyday: measure this file of \`npm pack\`, and do not pack the checkout`;

// Child processes are killed at the "exit" event, which does not occur if a signal ends the process.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.once(signal, () => process.exit(128 + constants.signals[signal]));
}
process.exitCode = await main();
failIfLeftOpen(EXIT_GRACE_MS);

async function main(): Promise<number> {
  const options = readArguments();
  if (options === undefined) return 2;
  if (options.help) {
    print(USAGE);
    return 0;
  }
  if (options.list || options.names.length === 0) {
    for (const { name, summary } of BENCHES) print(`${name.padEnd(12)} ${summary}`);
    if (!options.list) printError(USAGE);
    return options.list ? 0 : 2;
  }
  const unknown = options.names.filter((name) => !BENCHES.some((bench) => bench.name === name));
  if (unknown.length > 0) {
    printError(`no bench is called ${unknown.join(', ')}; -- --list shows all`);
    return 2;
  }
  const chosen = BENCHES.filter(({ name }) => options.names.includes(name));
  for (const bench of chosen) {
    const missing = await bench.missingRequirement();
    if (missing === undefined) continue;
    printError(`${bench.name} cannot be run here: ${missing}`);
    return 2;
  }
  try {
    let failed = false;
    for (const bench of chosen) {
      const result = await run(bench, options);
      print(options.json ? JSON.stringify(result) : tableOf(result));
      if (!options.json && bench.conclusion) print(bench.conclusion(result.spread));
      const failure = bench.failure?.(result.spread['ours'] ?? {});
      if (failure !== undefined) printError(`${bench.name}: ${failure}`);
      failed ||= failure !== undefined;
    }
    return failed ? 1 : 0;
  } catch (error) {
    printError(error instanceof Error ? error.message : String(error));
    return 1;
  }
}

interface Arguments {
  readonly names: readonly string[];
  readonly json: boolean;
  readonly list: boolean;
  readonly help: boolean;
  /** Undefined: the default of the bench. */
  readonly rounds: number | undefined;
  readonly seconds: number | undefined;
  readonly heavy: HeavyOptions;
  readonly everyday: EverydayOptions;
  readonly failover: FailoverOptions;
}

function readArguments(): Arguments | undefined {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        json: { type: 'boolean', default: false },
        list: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
        rounds: { type: 'string' },
        seconds: { type: 'string' },
        pools: { type: 'string' },
        chats: { type: 'string' },
        messages: { type: 'string' },
        profiles: { type: 'string' },
        seed: { type: 'string', default: '1' },
        parts: { type: 'string' },
        package: { type: 'string' },
        kills: { type: 'string', default: `${FAILOVER_DEFAULTS.kills}` },
        minutes: { type: 'string', default: `${FAILOVER_DEFAULTS.minutes}` },
      },
    });
    const rounds = values.rounds === undefined ? undefined : Number(values.rounds);
    const seconds = values.seconds === undefined ? undefined : Number(values.seconds);
    const kills = Number(values.kills);
    const minutes = Number(values.minutes);
    const { json, list, help } = values;
    const isWithin =
      (rounds === undefined || isCount(rounds, ROUNDS_MAX)) &&
      (seconds === undefined || isCount(seconds, SECONDS_MAX)) &&
      isCount(kills, KILLS_MAX) &&
      isCount(minutes, MINUTES_MAX);
    const failover = { kills, minutes };
    const heavy = { size: readSize(values), profiles: values.profiles };
    const everyday = { seed: Number(values.seed), parts: values.parts, packed: values.package };
    if (!Number.isSafeInteger(everyday.seed)) throw new Error('a seed is a whole number');
    if (isWithin)
      return { names: positionals, json, list, help, rounds, seconds, failover, heavy, everyday };
    printError(
      `the limits are: rounds 1 to ${ROUNDS_MAX}, seconds 1 to ${SECONDS_MAX}, kills 1 to ${KILLS_MAX}, minutes 1 to ${MINUTES_MAX}`,
    );
  } catch (error) {
    const [firstSentence] = (error instanceof Error ? error.message : String(error)).split(
      /(?<=\.) /,
    );
    printError(firstSentence ?? '');
  }
  printError(USAGE);
  return undefined;
}

function readSize(values: Partial<Record<keyof typeof SIZE_RANGES, string>>) {
  const size = { ...HEAVY_DEFAULTS };
  for (const name of Object.keys(size) as (keyof typeof size)[]) {
    const [[min, max], value] = [SIZE_RANGES[name], Number(values[name] ?? size[name])];
    if (!Number.isInteger(value) || value < min || value > max)
      throw new Error(`the limits are: ${name} ${min} to ${max}`);
    size[name] = value;
  }
  return size;
}

function isCount(value: number, max: number): boolean {
  return Number.isInteger(value) && value >= 1 && value <= max;
}

async function run(bench: Bench, options: Arguments): Promise<BenchResult> {
  const { failover } = options;
  const seconds = options.seconds ?? bench.defaultSeconds ?? DEFAULT_SECONDS;
  const rounds = options.rounds ?? bench.defaultRounds ?? DEFAULT_ROUNDS;
  const machine = describeMachine();
  const commit = await describeCommit();
  const { contestants, samples } = await measureContestants(
    bench,
    { rounds, seconds, failover },
    options,
  );
  const result = resultOf({
    name: bench.name,
    contestants,
    ratios: bench.ratios,
    samples,
    rounds,
    seconds,
    machine,
    commit,
    date: new Date().toISOString(),
  });
  await mkdir(RESULTS, { recursive: true });
  await writeFile(join(RESULTS, `${bench.name}.json`), `${JSON.stringify(result, null, 2)}\n`);
  return result;
}

async function measureContestants(bench: Bench, rounds: Rounds, { heavy, everyday }: Arguments) {
  try {
    const contestants = await bench.contestants(heavy, everyday);
    return { contestants, samples: await interleavedRounds(contestants, rounds, printError) };
  } finally {
    await bench.cleanUp?.();
  }
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Prints progress and errors. Standard output only gets results. */
function printError(line: string): void {
  process.stderr.write(`${line}\n`);
}
