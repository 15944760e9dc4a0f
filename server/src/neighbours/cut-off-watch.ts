// A node that reaches some nodes, but not the leaders of all groups, can neither change everything nor see everybody who is
// online. Another node may reach all. The front door knows which ones are ready, so clients are sent back to it.

import type { Cluster } from '@rockpool/cluster';

const CHECK_EVERY_MS = 1_000;
/** More than an election takes. */
const CUT_OFF_CHECKS = 3;

type Watched = Pick<Cluster, 'ready'> & {
  readonly nodes: { peers(): readonly { readonly connected: boolean }[] };
};

export class CutOffWatch {
  readonly #cluster: Watched;
  readonly #onCutOff: () => void;
  #checks = 0;

  /** `onCutOff` is called once for each such time: if no node is ready, the clients come back and may stay. */
  constructor(cluster: Watched, onCutOff: () => void) {
    this.#cluster = cluster;
    this.#onCutOff = onCutOff;
  }

  /** Returns a function that stops. */
  start(): () => void {
    // If the cluster has failed, onFatal reports the reason.
    const timer = setInterval(() => this.check().catch(() => {}), CHECK_EVERY_MS).unref();
    return () => clearInterval(timer);
  }

  async check(): Promise<void> {
    const reached = this.#cluster.nodes.peers().map(({ connected }) => connected);
    const reachesOnlySome = reached.includes(true) && reached.includes(false);
    const isCutOff = reachesOnlySome && !(await this.#cluster.ready());
    this.#checks = isCutOff ? this.#checks + 1 : 0;
    if (this.#checks === CUT_OFF_CHECKS) this.#onCutOff();
  }
}
