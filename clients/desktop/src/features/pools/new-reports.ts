// Tells an owner of each report once while the agent runs.

import type { ClientView } from '@rockpool/client-core';
import { reportsOf } from '../../agent/reaching-facts.ts';
import type { PoolName } from '../../control/messages.ts';
import type { ReportSummary } from '../../control/reaching-messages.ts';

export interface ReportNews {
  readonly pool: PoolName;
  readonly report: ReportSummary;
}

export class NewReports {
  /** The reports of the last view, as `pool/report`. */
  #known = new Set<string>();

  update({ pools }: ClientView): readonly ReportNews[] {
    const all = pools.flatMap((pool) =>
      reportsOf(pool).map((report) => ({ pool: { id: pool.id, name: pool.name }, report })),
    );
    const keyOf = ({ pool, report }: ReportNews) => `${pool.id}/${report.id}`;
    const news = all.filter((it) => !this.#known.has(keyOf(it)));
    this.#known = new Set(all.map(keyOf));
    return news;
  }
}
