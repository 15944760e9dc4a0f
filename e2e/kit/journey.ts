// A journey is an end-to-end test that `npm run e2e` runs by its name. Most of them use real browsers and a real cluster.
// This file starts both, measures each step, and takes screenshots after a failure.
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { type BrowserOptions, openBrowser } from './browser/browser.ts';
import { openBrowserIn } from './browser/namespace-browser.ts';
import { Deployment } from './deployment/deployment.ts';
import { Person } from './person.ts';
import type { Places } from './privacy/canary.ts';
import { type ClusterOptions, RunningCluster } from './servers/cluster.ts';
import type { Servers } from './servers/servers.ts';

const STEP_TIMEOUT_MS = 300_000;

export type Journey = ClusterJourney | DeploymentJourney | StandaloneJourney | ScreenJourney;

/** `.ci/run` runs the journeys of the first tier for each change, and `npm run nightly` those of the second. */
export const TIERS = ['ci', 'nightly'] as const;

interface Named {
  readonly name: string;
  /** `nightly` is for journeys that need containers or port 8080, or for which `.ci/run` has no time. */
  readonly tier: (typeof TIERS)[number];
  /** One sentence for `--list`. */
  readonly summary: string;
  /** Resolves to one sentence if this machine lacks something that the journey needs. */
  missingRequirement?(): Promise<string | undefined>;
}

interface ClusterJourney extends Named {
  readonly cluster?: ClusterOptions;
  runOnCluster(test: ClusterTest): Promise<void>;
}

/** Uses the containers of deploy/. */
interface DeploymentJourney extends Named {
  runOnDeployment(test: ClusterTest<Deployment>): Promise<void>;
}

/** Starts everything that it needs itself. */
interface StandaloneJourney extends Named {
  runStandalone(options: JourneyOptions, report: (line: string) => void): Promise<void>;
}

/** Uses a browser without servers. */
interface ScreenJourney extends Named {
  readonly browser?: BrowserOptions;
  runInBrowser(test: BrowserTest): Promise<void>;
}

/** Options of the command line. */
export interface JourneyOptions {
  /** The directory for screenshots of the journey `screens`. */
  readonly shotsDirectory?: string | undefined;
  /** The duration of the journey `chaos`. */
  readonly minutes?: number | undefined;
  /** The seed for random faults. The same seed repeats the same faults. */
  readonly seed?: number | undefined;
  /** Runs only the pairs of the journey `nat`, or the faults of `machine-faults`, with these words in their name. */
  readonly pairs?: string | undefined;
  /** Writes the results of the journey `nat` to docs/operating/nat-matrix.md, or data of this commit for `released-data`. */
  readonly write?: boolean;
}

/** A browser, and the steps of a journey in it. */
export class BrowserTest {
  readonly browser: Browser;
  readonly options: JourneyOptions;
  readonly #report: (line: string) => void;

  constructor(browser: Browser, options: JourneyOptions, report: (line: string) => void) {
    this.browser = browser;
    this.options = options;
    this.#report = report;
  }

  /** Reports a measurement. */
  note(line: string): void {
    this.#report(`            ${line}`);
  }

  /** Runs a step and reports its time. Rejects after a timeout. */
  async step<Result>(what: string, run: () => Promise<Result>): Promise<Result> {
    const started = performance.now();
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_resolve, reject) => {
      timer = setTimeout(
        () => reject(new Error(`took over ${STEP_TIMEOUT_MS} ms`)),
        STEP_TIMEOUT_MS,
      );
    });
    try {
      return await Promise.race([run(), late]);
    } catch (error) {
      throw new Error(`${what}: ${error instanceof Error ? error.message : error}`, {
        cause: error,
      });
    } finally {
      clearTimeout(timer);
      this.#report(`  ${seconds(started)}  ${what}`);
    }
  }
}

/** A person whose screen and errors are reported after a failure. */
export interface Participant {
  readonly name: string;
  /** Errors of the person's browser. */
  readonly complaints: readonly string[];
  screenshot(path: string): Promise<void>;
}

interface ClosableParticipant extends Participant {
  close(): Promise<void>;
}

/** A test with a cluster and several people. */
export class ClusterTest<Backend extends Servers = RunningCluster> extends BrowserTest {
  readonly cluster: Backend;
  readonly #people: Person[] = [];
  readonly #participants: Participant[] = [];
  readonly #closable: ClosableParticipant[] = [];

  constructor(cluster: Backend, ...test: ConstructorParameters<typeof BrowserTest>) {
    super(...test);
    this.cluster = cluster;
  }

  /** Adds a person with a new browser profile. */
  async person(name: string, device?: BrowserContextOptions): Promise<Person> {
    const person = await Person.arrive(this.browser, name, device);
    this.#people.push(person);
    this.#participants.push(person);
    return person;
  }

  /** Adds a person with another browser, which close() closes. */
  addParticipant(participant: ClosableParticipant): void {
    this.#participants.push(participant);
    this.#closable.push(participant);
  }

  async close(): Promise<void> {
    for (const participant of this.#closable) await participant.close();
  }

  /** Everything that the pages sent to servers, by person. */
  sentTraffic(): Places {
    return Object.fromEntries(
      this.#people.map(({ name, wire }) => [`what ${name}'s browser sent`, wire.sent]),
    );
  }

  /** Takes screenshots, and lists the errors of all browsers and the last output of the servers. */
  async failureReport(): Promise<string> {
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-journey-'));
    const lines = [`screenshots: ${directory}`];
    for (const participant of this.#participants) {
      const { name, complaints } = participant;
      await participant.screenshot(join(directory, `${name}.png`)).catch((error: Error) => {
        lines.push(`no screenshot of ${name}: ${error.message}`);
      });
      lines.push(...complaints.map((complaint) => `${name}'s browser: ${complaint}`));
    }
    return [...lines, 'last output of the servers:', await this.cluster.lastWords()].join('\n');
  }
}

/** Runs a journey, with a new cluster if it needs one. Resolves to false if it failed. */
export async function runJourney(
  journey: Journey,
  options: JourneyOptions,
  report: (line: string) => void,
): Promise<boolean> {
  const started = performance.now();
  report(`${journey.name}: ${journey.summary}`);
  try {
    if ('runInBrowser' in journey) {
      const browser = await openBrowser(journey.browser);
      const test = new BrowserTest(browser, options, report);
      await journey.runInBrowser(test).finally(() => browser.close());
    } else if ('runStandalone' in journey) {
      await journey.runStandalone(options, report);
    } else if ('runOnDeployment' in journey) {
      await runOnServers(await Deployment.start(), journey.runOnDeployment, options, report);
    } else {
      const cluster = await RunningCluster.start(journey.cluster);
      await runOnServers(cluster, journey.runOnCluster, options, report);
    }
    report(`ok    ${seconds(started)}  ${journey.name}`);
    return true;
  } catch (error) {
    report(error instanceof Error ? (error.stack ?? error.message) : String(error));
    report(`FAIL  ${seconds(started)}  ${journey.name}`);
    return false;
  }
}

/** Runs a test with these servers and a browser, and discards the servers. */
export async function runOnServers<Backend extends Servers>(
  cluster: Backend,
  run: (test: ClusterTest<Backend>) => Promise<void>,
  options: JourneyOptions,
  report: (line: string) => void,
): Promise<void> {
  try {
    await withBrowser(cluster, async (browser) => {
      const test = new ClusterTest(cluster, browser, options, report);
      try {
        await run(test);
      } catch (error) {
        report(await test.failureReport());
        throw error;
      } finally {
        await test.close();
      }
    });
  } finally {
    await cluster.discard();
  }
}

async function withBrowser(
  { trustedKeys, enter }: Pick<Servers, 'trustedKeys' | 'enter'>,
  use: (browser: Browser) => Promise<void>,
): Promise<void> {
  if (enter !== undefined) {
    const opened = await openBrowserIn(enter, { trustedKeys });
    await use(opened.browser).finally(() => opened.close());
    return;
  }
  const browser = await openBrowser({ trustedKeys });
  await use(browser).finally(() => browser.close());
}

function seconds(startedMs: number): string {
  return `${((performance.now() - startedMs) / 1000).toFixed(1).padStart(6)} s`;
}
