// Detects that this node reaches some nodes but not the leaders of all Raft groups. Such a node can neither make every
// change nor see everybody who is online, while another node may reach all leaders. The reverse proxy knows which nodes
// are ready, so clients are made to reconnect through it.

import type { Cluster } from '@rockpool/cluster';

const CHECK_EVERY_MS = 1_000;
/** The node counts as cut off after this many failed checks in a row, which together outlast a Raft election. */
const CUT_OFF_CHECKS = 3;

type Watched = Pick<Cluster, 'ready'> & {
  readonly nodes: { peers(): readonly { readonly connected: boolean }[] };
};

export class CutOffWatch {
  readonly #cluster: Watched;
  readonly #onCutOff: () => void;
  #checks = 0;

  /**
   * `onCutOff` asks the clients to reconnect. It is called only once per outage, so that clients who find no better
   * node can come back and stay.
   */
  constructor(cluster: Watched, onCutOff: () => void) {
    this.#cluster = cluster;
    this.#onCutOff = onCutOff;
  }

  /** Returns a function that stops the checks. */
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
