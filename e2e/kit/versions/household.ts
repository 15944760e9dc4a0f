// Somebody with a page and an agent, both of the same version.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { AgentProcess } from '@rockpool/desktop/testing';
import type { Browser } from 'playwright-core';
import { afterWorkerUpdate } from '../browser/worker-update.ts';
import { AgentDevice } from '../desktop/agent-device.ts';
import { digest } from '../files/digest.ts';
import { Person } from '../person.ts';
import type { Program } from './program.ts';

const FILE_BYTES = 300_000;
const SAVE_TIMEOUT_MS = 60_000;

export class Household {
  readonly name: string;
  /** The name that others see. */
  shownName = '';
  readonly person: Person;
  readonly desk: AgentDevice;
  /** The directory of the files that both devices send. */
  readonly #sent: string;
  /** Digests of the files that the agent has saved. */
  readonly #saved = new Set<string>();

  private constructor(name: string, person: Person, desk: AgentDevice, sent: string) {
    this.#sent = sent;
    this.name = name;
    this.person = person;
    this.desk = desk;
  }

  /** A page has the version of the node that serves it. */
  static async arrive(browser: Browser, name: string, program: Program): Promise<Household> {
    const ofProgram = await program.load<typeof import('../person.ts')>('e2e/kit/person.ts');
    // Keep the name short: the path of a Unix socket has a length limit.
    const directory = await mkdtemp(join(tmpdir(), 'agent-'));
    const agent = await AgentProcess.on(join(directory, 'data'), [], program.rockpool);
    const person = await ofProgram.Person.arrive(browser, name);
    const sent = join(directory, 'sent');
    await mkdir(sent);
    return new Household(name, person, AgentDevice.in(directory, agent), sent);
  }

  /** Sends a message and a file from both devices. Both devices of the others receive them. */
  async sendTo(others: readonly Household[], pool: string, round: string): Promise<void> {
    for (const device of ['page', 'agent'] as const) {
      const text = `from ${this.name}'s ${device}, ${round}`;
      const path = join(this.#sent, `${this.name}-${device}-${round}.bin`);
      await writeFile(path, randomBytes(FILE_BYTES));
      if (device === 'page') {
        await this.person.say(text);
        await this.person.attach(path);
      } else {
        await this.desk.sendMessage(text, pool);
        await this.desk.sendFile(path, pool);
      }
      await Promise.all(others.map((other) => other.#receive(text, path)));
    }
  }

  async #receive(text: string, path: string): Promise<void> {
    await Promise.all([this.person.reads(text), this.desk.waitForMessage(text)]);
    const content = await digest(path);
    const saved = await this.person.save(basename(path), SAVE_TIMEOUT_MS);
    if ((await digest(saved)) !== content) throw new Error(`${path} differs on the page`);
    while (!this.#saved.has(content)) {
      const files = (await this.desk.receiveFile()).split('\n');
      for (const file of files) this.#saved.add(await digest(file));
    }
  }

  /** Whether the page has the files of this version. */
  async pageIsOf({ webDirectory }: Program): Promise<boolean> {
    // A small script may have the same name in two versions.
    const scripts = await this.person.page
      .locator('script[src]')
      .evaluateAll((all) => all.map((it) => it.getAttribute('src') ?? ''));
    return scripts.length > 0 && scripts.every((it) => existsSync(join(webDirectory, it)));
  }

  /** A page with a service worker fetches a new version in the background, and has it after a later reload. */
  async updatePage(program: Program): Promise<void> {
    const { page } = this.person;
    const offer = page.getByText('A new version of Rockpool is ready');
    await afterWorkerUpdate(page);
    await this.person.reload();
    await afterWorkerUpdate(page, async () => (await this.pageIsOf(program)) || offer.isVisible());
    await this.person.reload();
    // The class of a release does not know where the current page names its node.
    await Person.prototype.hearsOfServers.call(this.person, /Connected through node/);
    if (!(await this.pageIsOf(program))) throw new Error('the page keeps its version');
  }

  async rename(name: string, others: readonly Household[]): Promise<void> {
    await this.person.rename(name);
    this.shownName = name;
    for (const { person } of others) await person.list('Members').getByText(name).first().waitFor();
  }

  get complaints(): readonly string[] {
    return this.person.complaints;
  }

  screenshot(path: string): Promise<void> {
    return this.person.screenshot(path);
  }

  async close(): Promise<void> {
    await this.desk.leave();
    await this.person.leave();
  }
}
