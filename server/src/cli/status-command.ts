// `rockpool status`: prints what a running node knows about itself, its groups and its peers.

import { command } from '@rockpool/cli';
import { probeStun } from '@rockpool/stun';
import { askStatus, ControlError } from '../control/control-client.ts';
import type { StunStatus } from '../observability/stun-status.ts';
import { runningNodeDirectory } from './data-directory.ts';
import { statusText } from './status-text.ts';

/** The STUN server runs on this machine, so it counts as down if it takes longer than this to answer. */
const STUN_TIMEOUT_MS = 1_000;
const LOOPBACK_FOR_WILDCARD = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
]);

export const statusCommand = command({
  name: 'status',
  summary: 'shows a running node: its groups and why one has no leader, peers, disk, STUN',
  forms: ['[--groups] [--json] [--data]'],
  options: {
    groups: {
      help: 'lists each group by itself, with the newest entry on each node; else groups in the same state share a line',
    },
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    json: { help: 'prints one JSON object' },
  },
  async run({ env, terminal, options }) {
    const data = await runningNodeDirectory(env, options.data);
    try {
      const status = await askStatus(data);
      const stun = status.stun && { ...status.stun, answering: await isAnswering(status.stun) };
      const view = { status, stun, nowMs: Date.now(), everyGroup: options.groups === true };
      const json = options.json === true;
      terminal.out(json ? JSON.stringify({ ...status, stun }) : statusText(view));
      return status.ready ? 0 : 1;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

/** Probes the local STUN server. Callers must read its request counters first, or they would include this probe. */
async function isAnswering({ addresses: [address = ''], port }: StunStatus): Promise<boolean> {
  const host = LOOPBACK_FOR_WILDCARD.get(address) ?? address;
  return (await probeStun({ host, port, timeoutMs: STUN_TIMEOUT_MS })).ok;
}
