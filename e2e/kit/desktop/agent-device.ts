// A device without a browser: runs `rockpool agent` and its commands.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentProcess } from '@rockpool/desktop/testing';
import {
  confirmDigits,
  enterCode,
  openAddDevice,
  waitForDigits,
  waitUntilAdded,
} from '../devices/device-pairing.ts';
import type { Person } from '../person.ts';

export class AgentDevice {
  readonly agent: AgentProcess;
  readonly directory: string;

  private constructor(agent: AgentProcess, directory: string) {
    this.agent = agent;
    this.directory = directory;
  }

  /** `enter` is put before its commands, see RunOptions.enter. */
  static async create(enter: readonly string[] = []): Promise<AgentDevice> {
    // Keep the name short: the path of a Unix socket has a length limit.
    const directory = await mkdtemp(join(tmpdir(), 'agent-'));
    return AgentDevice.in(directory, await AgentProcess.on(join(directory, 'data'), enter));
  }

  /** `directory` is for received files, and is deleted at the end. */
  static in(directory: string, agent: AgentProcess): AgentDevice {
    return new AgentDevice(agent, directory);
  }

  /** Starts the agent and adds it to the owner's account, which then has this number of devices. */
  async joinAccount(owner: Person, devices: number, ...options: readonly string[]): Promise<void> {
    try {
      await this.#join(owner, devices, options);
    } catch (error) {
      // The owner's page may show the reason.
      const alerts = await owner.page.getByRole('alert').allTextContents();
      throw new Error(`${error}; ${owner.name}'s page says: ${alerts.join(' | ') || 'nothing'}`);
    }
  }

  async sendMessage(text: string, pool: string): Promise<void> {
    const said = await this.agent.run(['say', text, '--to', pool]);
    assert.equal(said.code, 0, said.errors);
  }

  async waitForMessage(text: string): Promise<void> {
    await this.agent.event('message', (message) => message['text'] === text);
  }

  /** Offers the file and does not wait for recipients. */
  async sendFile(path: string, pool: string): Promise<void> {
    const sent = await this.agent.run(['send', path, '--to', pool, '--no-wait']);
    assert.equal(sent.code, 0, sent.errors);
  }

  /** Saves the next file, and resolves to its path. */
  async receiveFile(): Promise<string> {
    const received = await this.agent.run(['receive', '--into', this.directory]);
    assert.equal(received.code, 0, received.errors);
    return received.out.trim();
  }

  /** Resolves to the agent's exit code. */
  stop(): Promise<number | null> {
    return this.agent.end('SIGTERM');
  }

  async leave(): Promise<void> {
    await this.agent.end('SIGKILL');
    await rm(this.directory, { recursive: true, force: true });
  }

  async #join(owner: Person, devices: number, options: readonly string[]): Promise<void> {
    this.agent.start('--server', new URL(owner.page.url()).origin, ...options);
    const { code } = await this.agent.event('code');
    await openAddDevice(owner);
    await enterCode(owner, String(code));
    const { digits } = await this.agent.event('digits');
    assert.equal((await waitForDigits(owner)).replace(' ', ''), digits);
    await confirmDigits(owner);
    this.agent.answer({ same: true });
    await this.agent.event('linked');
    await waitUntilAdded(owner, devices);
  }
}
