// Compares a command that asks the agent with starting Node, in turns.
import { runCommand } from '@rockpool/desktop/testing';
import type { Sample } from '../harness/bench.ts';
import type { Member } from './member.ts';
import { CHECKOUT, commandIn } from './packed.ts';
import { childrenMs } from './stopwatch.ts';

const RUNS = 15;

export async function timeStart({ root, agent, agentMs }: Member): Promise<Sample> {
  const lines = {
    node: [process.execPath, '--eval', '0'],
    package: [...commandIn(root), 'pools'],
    checkout: [...commandIn(CHECKOUT), 'pools'],
  };
  const totalMs = { node: 0, package: 0, checkout: 0 };
  // The first run fills the compile cache.
  for (let run = 0; run <= RUNS; run++) {
    for (const name of ['node', 'package', 'checkout'] as const) {
      const meter = () => childrenMs() + (name === 'node' ? 0 : agentMs());
      const beforeMs = meter();
      const { code, errors } = await runCommand([], { rockpool: lines[name], env: agent.env });
      if (code !== 0) throw new Error(`${name}: ${errors}`);
      if (run > 0) totalMs[name] += meter() - beforeMs;
    }
  }
  return {
    nodeMs: totalMs.node / RUNS,
    packageToNode: totalMs.package / totalMs.node,
    checkoutToNode: totalMs.checkout / totalMs.node,
  };
}
