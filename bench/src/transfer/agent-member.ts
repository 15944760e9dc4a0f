// A desktop agent as an endpoint, in its own process with its own data directory.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../harness/child.ts';
import { AGENT_MAIN } from './agent-settings.ts';
import { cpuOf } from './cpu-by-process.ts';
import type { Member } from './engine-member.ts';

interface AgentOptions {
  /** Arguments before a command that run it in a network namespace. */
  readonly enter?: readonly string[] | undefined;
  /** Leaves the agent with WebRTC alone. */
  readonly isDirectOff?: boolean;
}

export async function startAgent(
  link: string,
  { enter = [], isDirectOff }: AgentOptions = {},
): Promise<Member> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-agent-'));
  const agent = await Child.start({
    command: process.execPath,
    args: [AGENT_MAIN, directory, isDirectOff ? 'off' : 'any'],
    enter,
    servesCalls: true,
  });
  const stop = async () => {
    await agent.stop();
    await rm(directory, { recursive: true, force: true });
  };
  try {
    await agent.call('start', link);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    createPool: () => agent.call('createPool'),
    invite: () => agent.call('invite'),
    connected: async () => void (await agent.call('connected')),
    say: async (text) => void (await agent.call('say', text)),
    offer: async (path) => void (await agent.call('offer', path)),
    waitForCompletion: async (name) => void (await agent.call('waitForCompletion', name)),
    digest: (name) => agent.call('digest', name),
    cpu: async () => cpuOf([agent.pid]),
    stop,
  };
}
