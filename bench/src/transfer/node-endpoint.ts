// Starts a Node process as an endpoint.
import { Child } from '../harness/child.ts';
import { cpuOf } from './cpu-by-process.ts';
import type { MemoryEndpoint } from './memory-transfer.ts';

export interface NodeEndpoint extends MemoryEndpoint {
  call(method: string, argument?: string): Promise<string>;
}

export async function startNodeEndpoint(
  program: string,
  enter: readonly string[] = [],
): Promise<NodeEndpoint> {
  const child = await Child.start({
    command: process.execPath,
    args: [program],
    enter,
    servesCalls: true,
  });
  return {
    call: (method, argument) => child.call(method, argument),
    createData: (bytes) => child.call('createData', `${bytes}`),
    expect: async (bytes) => void (await child.call('expect', `${bytes}`)),
    receive: async () => Number(await child.call('receive')),
    digest: () => child.call('digest'),
    cpu: async () => cpuOf([child.pid]),
    stop: () => child.stop(),
  };
}
