// Notifies an owner of each report, once per run of the agent.

import type { ClientView } from '@rockpool/client-core';
import { reportsOf } from '../../agent/pool-facts.ts';
import type { AgentDeps, Service } from '../../agent/running-features.ts';
import { faultInWords } from './pool-words.ts';

export function start({ tell }: Pick<AgentDeps, 'tell'>): Service {
  /** The set has the reports of the previous view, as `pool/report`. */
  let known = new Set<string>();
  const onView = ({ pools }: ClientView) => {
    const before = known;
    known = new Set();
    for (const it of pools) {
      const pool = { id: it.id, name: it.name };
      for (const report of reportsOf(it)) {
        const key = `${pool.id}/${report.id}`;
        known.add(key);
        if (!before.has(key))
          tell({ json: { event: 'report', pool, ...report }, text: faultInWords(pool, report) });
      }
    }
  };
  return { onView };
}
