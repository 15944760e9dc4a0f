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

export interface AgentMember extends Member {
  /** Resolves when this many other devices are online, and the one that joined last has this path. */
  sees(devices: number, path?: 'direct' | 'relayed'): Promise<void>;
  reads(text: string): Promise<void>;
  /** From now on no file is fetched without a request. */
  declineFiles(): Promise<void>;
  relayedBytes(): Promise<number>;
  /** Broadcasts random bytes as video, until the agent stops. */
  broadcast(bitsPerSecond: number): Promise<void>;
  /** Repeats the Clip in this JSON file as a live broadcast, until `endFilm`. */
  broadcastFilm(path: string): Promise<void>;
  endFilm(): Promise<void>;
  /** The number of devices to which it passes on the broadcast that it listens to. */
  copies(): Promise<number>;
  /** Resolves when the first chunk of the pool's broadcast has arrived. */
  listen(): Promise<void>;
}

export async function startAgent(
  link: string,
  { enter = [], isDirectOff }: AgentOptions = {},
): Promise<AgentMember> {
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
    sees: async (devices, path) => void (await agent.call('sees', `${devices} ${path ?? ''}`)),
    reads: async (text) => void (await agent.call('reads', text)),
    declineFiles: async () => void (await agent.call('declineFiles')),
    relayedBytes: async () => Number(await agent.call('relayedBytes')),
    broadcast: async (bits) => void (await agent.call('broadcast', `${bits}`)),
    broadcastFilm: async (path) => void (await agent.call('broadcastFilm', path)),
    endFilm: async () => void (await agent.call('endFilm')),
    copies: async () => Number(await agent.call('copies')),
    listen: async () => void (await agent.call('listen')),
    cpu: async () => cpuOf([agent.pid]),
    stop,
  };
}
