// Names the data directories of nodes. Several nodes on one machine keep their data side by side: DIR/node-1,
// DIR/node-2, …

import { join } from 'node:path';
import type { InitNode } from '@rockpool/cluster';

export const SINGLE_NODE: InitNode = { name: '1', peerAddress: '127.0.0.1:7400' };
const PREFIX = 'node-';

export function nodeDirectory(data: string, name: string): string {
  return join(data, `${PREFIX}${name}`);
}

export function isNodeDirectory(name: string): boolean {
  return name.startsWith(PREFIX);
}
