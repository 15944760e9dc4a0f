// Two people in one pool: Ada with a browser in one home, Ben with a browser and an agent in the other. Cleo's agent, on
// the internet between them, joins when a test asks for it.
import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { type NamespaceBrowser, openBrowserIn } from '../browser/namespace-browser.ts';
import { AgentDevice } from '../desktop/agent-device.ts';
import { Person } from '../person.ts';
import { eventually } from '../waiting.ts';
import type { LabServers } from './lab-servers.ts';
import type { Outcome, Seen } from './matrix.ts';
import { INTERNET, type NatLab } from './nat-lab.ts';

export const POOL = 'Two shores';
const OUTCOME_TIMEOUT_MS = 60_000;
/** In the order of the list of members. */
const DEVICES = ['browser', 'agent'] as const;
const PATHS: Partial<Record<Outcome, string>> = { direct: 'direct', member: 'relayed' };

type Device = (typeof DEVICES)[number];

export class LabPeople {
  readonly ada: Person;
  readonly ben: Person;
  readonly agent: AgentDevice;
  readonly #browsers: readonly NamespaceBrowser[];
  readonly #lab: NatLab;
  #third: AgentDevice | undefined;

  private constructor(
    lab: NatLab,
    people: { readonly ada: Person; readonly ben: Person },
    agent: AgentDevice,
    browsers: readonly NamespaceBrowser[],
  ) {
    this.#lab = lab;
    this.ada = people.ada;
    this.ben = people.ben;
    this.agent = agent;
    this.#browsers = browsers;
  }

  static async arrive(lab: NatLab, servers: LabServers): Promise<LabPeople> {
    const browsers: NamespaceBrowser[] = [];
    const agent = await AgentDevice.create(lab.spaces.enter('b'));
    try {
      for (const home of ['a', 'b']) {
        // Pages do not see local addresses, which is the default of Chromium.
        const options = { hidesLocalAddresses: true };
        browsers.push(await openBrowserIn(lab.spaces.enter(home), options));
      }
      const [first, second] = browsers;
      if (first === undefined || second === undefined) throw new Error('two browsers are needed');
      const ada = await Person.arrive(first.browser, 'ada');
      const ben = await Person.arrive(second.browser, 'ben');
      await ada.createAccount(await servers.firstAdminLink());
      await ada.createPool(POOL);
      await ben.joinAsNewcomer(await ada.invite());
      await ben.rename('Ben');
      await agent.joinAccount(ben, 2);
      // Close the dialog in which the agent was added.
      await ben.page.keyboard.press('Escape');
      return new LabPeople(lab, { ada, ben }, agent, browsers);
    } catch (error) {
      for (const browser of browsers) await browser.close();
      await agent.leave();
      throw error;
    }
  }

  async addThirdMember(): Promise<void> {
    if (this.#third !== undefined) return;
    const enter = this.#lab.spaces.enter(INTERNET);
    // A TLS connection with Ben's agent would outlast the change to a router that blocks UDP, and each pair must connect anew.
    this.#third = await AgentDevice.create([...enter, 'env', 'ROCKPOOL_AGENT_DIRECT_PORT=off']);
    const opened = await openBrowserIn(enter, {});
    try {
      const cleo = await Person.arrive(opened.browser, 'cleo');
      await cleo.joinAsNewcomer(await this.ada.invite());
      await cleo.rename('Cleo');
      await this.#third.joinAccount(cleo, 2);
      const { agent } = this.#third;
      await eventually(async () =>
        assert.match((await agent.run(['pools'])).out, new RegExp(POOL)),
      );
      await this.#third.sendMessage('Cleo is here', POOL);
    } finally {
      await opened.close();
    }
  }

  /** Reloads both pages, so that all connections are made again. */
  async reload(): Promise<void> {
    await Promise.all([this.ben, this.ada].map(reload));
  }

  /** Waits for an expected outcome of Ada's connection to Ben's browser or agent. */
  async sees(device: Device, expected: readonly Outcome[]): Promise<Seen> {
    const startedMs = performance.now();
    const row = this.#deviceOfBen(device);
    const wanted = PATHS[expected[0] ?? 'noPath'] ?? 'unreachable';
    const end = row.and(this.ada.page.locator(`[data-path=${wanted}]`));
    for (;;) {
      const spentMs = performance.now() - startedMs;
      const came = await end
        .waitFor({ state: 'attached', timeout: Math.max(1, OUTCOME_TIMEOUT_MS - spentMs) })
        .then(
          () => true,
          () => false,
        );
      const { path, trouble: error } = await stateOf(row);
      // The state may have changed since, because connections are retried.
      if (came && path !== wanted) continue;
      const seconds = (performance.now() - startedMs) / 1000;
      return { outcome: error ?? (path === 'relayed' ? 'member' : path), seconds };
    }
  }

  async leave(): Promise<void> {
    for (const browser of this.#browsers) await browser.close();
    await this.agent.leave();
    await this.#third?.leave();
  }

  #deviceOfBen(device: Device): Locator {
    const ben = this.ada.list('Members').locator('> li').filter({ hasText: 'Ben' }).first();
    return ben.locator('[data-path]').nth(DEVICES.indexOf(device));
  }
}

/** A browser aborts its requests when it notices that the network has changed, so this waits until one passes. */
async function reload(person: Person): Promise<void> {
  const isServed = () => fetch('/livez', { cache: 'no-store' }).then(({ ok }) => ok);
  await eventually(async () => assert.ok(await person.page.evaluate(isServed)));
  await person.reload();
}

/** Reads both values at the same time. */
async function stateOf(row: Locator): Promise<{ path: string; trouble: string | undefined }> {
  const [state] = await row.evaluateAll((rows) =>
    rows.map((element) => ({
      path: element.getAttribute('data-path') ?? 'not shown',
      trouble: element.getAttribute('data-trouble') ?? undefined,
    })),
  );
  return state ?? { path: 'not shown', trouble: undefined };
}
