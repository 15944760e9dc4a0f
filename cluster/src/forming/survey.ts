// Finds the nodes that an operator has named, and asks them.

import { lookup } from 'node:dns/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseAddress } from '../format/address.ts';
import { NODES_MAX } from '../meta/node-list.ts';
import type { Survey } from './decisions.ts';
import type { FormingPorts } from './empty-node.ts';
import { ask } from './secret-channel.ts';

const PAUSE_MS = 1_000;

export interface FormingOptions {
  readonly secret: string;
  /** HOST:PORT of each node. A single one is a name that has the addresses of all. */
  readonly nodes: readonly string[];
  /** How many nodes a new cluster has. */
  readonly size: number;
  readonly signal: AbortSignal;
  report(words: string): void;
}

export function formingPorts({ secret, nodes, signal, report }: FormingOptions): FormingPorts {
  const askAll = (addresses: readonly string[]): Promise<Survey> =>
    Promise.all(
      addresses.map(async (at) => ({
        at,
        answer: await ask(secret, at, { kind: 'status' }, signal),
      })),
    );
  const [name = ''] = nodes;
  return {
    survey: () =>
      nodes.length > 1
        ? askAll(nodes)
        : addressesOf(name).then(askAll, ({ code }: NodeJS.ErrnoException) => {
            const message = `The name cannot be looked up (${code}).`;
            return [{ at: name, answer: { kind: 'failure', code: 'JOIN_UNREACHABLE', message } }];
          }),
    ask: (at, request) => ask(secret, at, request, signal),
    pause: () => sleep(PAUSE_MS, true, { signal }).catch(() => false),
    report,
  };
}

/** Of one family, because a node with both may be unreachable by one, and all addresses must answer. */
export async function addressesOf(name: string): Promise<readonly string[]> {
  const { host = '', port } = parseAddress(name) ?? {};
  const found = await lookup(host, { all: true });
  const family = Math.min(...found.map((each) => each.family));
  const addresses = found
    .filter((each) => each.family === family)
    .map(({ address }) => (family === 6 ? `[${address}]:${port}` : `${address}:${port}`));
  return [...new Set(addresses)].sort().slice(0, NODES_MAX);
}
