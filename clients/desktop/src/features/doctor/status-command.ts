// `rockpool status --agent`: shows whether the running agent is connected, and lists its warnings.

import { command } from '@rockpool/cli';
import { countInWords } from '@rockpool/client-core/for-commands';
import type { AgentStatus } from '../../agent/agent-requests.ts';
import { AGENT } from '../../agent/agent-requests.ts';
import { AGENT_OPTIONS, EXIT, EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';

export const statusCommand = command({
  name: 'status',
  summary: 'with --agent: shows whether this device is connected, and its warnings',
  forms: ['--agent [--json]'],
  options: {
    agent: { help: 'show the running agent, and not a node' },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES.replace('1 failed', '1 failed, offline or with a warning'),
  isFor: (args) => args.includes('--agent'),
  async run(context) {
    const { options } = context;
    let isWell = false;
    const code = await withAgent(context, options, async ({ agent }) => {
      const status = await agent.request(AGENT.status, {});
      isWell = status.server === 'online' && status.warnings.length === 0;
      context.terminal.out(
        options.json ? jsonLine({ event: 'agent', ...status }) : inWords(status),
      );
    });
    return code === EXIT.done && !isWell ? EXIT.failed : code;
  },
});

function inWords({ server, node, pools, warnings }: AgentStatus): string {
  const connection =
    server === 'online' ? `Connected to node ${node}` : 'Not connected to a server';
  const first = `${connection} · ${countInWords(pools, 'pool', 'pools')}`;
  return [first, ...warnings].map(plainLine).join('\n');
}
