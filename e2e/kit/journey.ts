// A journey is a test of Playwright Test. These fixtures give it a browser, a cluster and people.
//
// Journeys imitate these parts:
// - passkeys, cameras, microphones, shared screens and the on-screen keyboard
// - the system's share sheet, "Open with", and its dialogs that give handles to files and folders
// - Safari's separate storage for installed apps
// - data channels and an empty file system in WebKitGTK, where files are tried in an agent's window
// - older browsers, by deleting functions in Chromium
// - push services, by a stub on loopback that checks VAPID and decrypts as a browser does
// - OBS, by ffmpeg
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test as base, type TestDetails } from '@playwright/test';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { type BrowserOptions, headlessShell, openBrowser } from './browser/browser.ts';
import { openBrowserIn } from './browser/namespace-browser.ts';
import { Person } from './person.ts';
import type { Places } from './privacy/canary.ts';
import { type ClusterOptions, RunningCluster } from './servers/cluster.ts';
import type { Servers } from './servers/servers.ts';

const STEP_TIMEOUT_MS = 300_000;

interface Fixtures {
  clusterOptions: ClusterOptions;
  /** A new cluster with the defaults of `rockpool up`, and the browser that the journeys of a worker share. */
  onCluster: ClusterTest;
  inBrowser: BrowserTest;
  /** A temporary directory, whose path is short enough for Unix sockets. */
  directory: string;
  /** Ends what a journey has started, also after a timeout, and after the screenshots of a failure. */
  running: AsyncDisposableStack;
}

export interface WorkerOptions {
  browserOptions: BrowserOptions;
  usesHeadlessShell: boolean;
}

export const journey = base.extend<Fixtures, WorkerOptions>({
  usesHeadlessShell: [false, { option: true, scope: 'worker' }],
  browserOptions: [{}, { option: true, scope: 'worker' }],
  clusterOptions: [{ nodes: 1 }, { option: true }],
  browser: async ({ browserOptions, usesHeadlessShell }, use) => {
    const shell = usesHeadlessShell && { browser: await headlessShell() };
    await using browser = await openBrowser({ ...shell, ...browserOptions });
    await use(browser);
  },
  inBrowser: async ({ browser }, use) => {
    await use(new BrowserTest(browser));
    for (const context of browser.contexts()) await context.close();
  },
  onCluster: async ({ inBrowser: { browser }, clusterOptions }, use, info) => {
    await using test = new ClusterTest(await RunningCluster.start(clusterOptions), browser);
    await use(test);
    if (info.status !== 'passed') await test.reportFailure();
  },
  // Playwright reads the dependencies of a fixture from this pattern, so it must name one.
  directory: async ({ browserName: _ }, use) => {
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-'));
    await use(directory);
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  },
  running: async ({ directory: _ }, use) => {
    await using running = new AsyncDisposableStack();
    await use(running);
  },
});

/**
 * `.ci/run` runs the tier `ci`, and `npm run nightly` the other. `features` names the folders in the clients' `features/`
 * whose main job the journey does; `npm run check` demands a journey of the tier `ci` for each. One that `runsAlone` makes sound,
 * video or load in real time, which other journeys would disturb.
 */
export function tags(about: {
  tier: 'ci' | 'nightly';
  features?: string[];
  runsAlone?: true;
}): TestDetails {
  const tag = [about.tier, ...(about.features ?? [])].map((name) => `@${name}`);
  return { tag, ...(about.runsAlone && { lock: '-exclusive-' }) };
}

/** Fails the journeys of a file if `findMissing` resolves to a sentence about what this machine lacks. */
export function requires(findMissing: () => Promise<string | undefined>): void {
  journey.beforeAll(async () => {
    const missing = await findMissing();
    if (missing !== undefined) throw new Error(`It cannot run on this machine: ${missing}`);
  });
}

/** Prints a measurement or the progress of long work. */
export function report(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** A browser, and the steps of a journey in it. */
export class BrowserTest {
  readonly browser: Browser;

  constructor(browser: Browser) {
    this.browser = browser;
  }

  step<Result>(what: string, run: () => Promise<Result>): Promise<Result> {
    return journey.step(what, () => run(), { timeout: STEP_TIMEOUT_MS });
  }
}

/** A person in a browser that Playwright does not control, and so cannot trace. */
export interface Participant {
  readonly name: string;
  /** Errors of the person's browser. */
  readonly complaints: readonly string[];
  screenshot(path: string): Promise<void>;
}

/** A test with servers and several people. */
export class ClusterTest<Backend extends Servers = RunningCluster> extends BrowserTest {
  readonly cluster: Backend;
  readonly #people: Person[] = [];
  readonly #participants: Participant[] = [];
  readonly #running = new AsyncDisposableStack();

  constructor(cluster: Backend, browser: Browser) {
    super(browser);
    this.cluster = this.#running.adopt(cluster, (it) => it.discard());
  }

  /** Adds a person with a new browser profile. */
  async person(name: string, device?: BrowserContextOptions): Promise<Person> {
    const person = await Person.arrive(this.browser, name, device);
    this.#people.push(person);
    this.defer(() => person.leave());
    return person;
  }

  addParticipant(participant: Participant & { close(): Promise<void> }): void {
    this.#participants.push(participant);
    this.defer(() => participant.close());
  }

  /** Runs `close` at the end, while the servers still run. */
  defer(close: () => Promise<void>): void {
    this.#running.defer(close);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#running.disposeAsync();
  }

  /** Everything that the pages sent to servers, by person. */
  sentTraffic(): Places {
    return Object.fromEntries(
      this.#people.map(({ name, wire }) => [`what ${name}'s browser sent`, wire.sent]),
    );
  }

  /** Prints the errors of the browsers and the last output of the servers, since often only the log of a run is kept. */
  async reportFailure(): Promise<void> {
    for (const { name, complaints } of [...this.#people, ...this.#participants]) {
      for (const complaint of complaints) report(`${name}'s browser: ${complaint}`);
    }
    for (const participant of this.#participants) {
      const path = journey.info().outputPath(`${participant.name}.png`);
      await participant.screenshot(path).catch((error) => report(`no ${path}: ${error}`));
    }
    report(`last output of the servers:\n${await this.cluster.lastWords()}`);
  }
}

/** For servers that `onCluster` cannot start. Runs a test with a browser that reaches them, and discards them. */
export async function runOnServers<Backend extends Servers>(
  cluster: Backend,
  run: (test: ClusterTest<Backend>) => Promise<void>,
): Promise<void> {
  const { enter = [], trustedKeys } = cluster;
  await using running = new AsyncDisposableStack();
  const opened = await openBrowserIn(enter, { trustedKeys }).catch(async (error) => {
    await cluster.discard();
    throw error;
  });
  running.defer(() => opened.close());
  const test = running.use(new ClusterTest(cluster, opened.browser));
  await run(test).catch(async (error) => {
    await test.reportFailure();
    throw error;
  });
}
