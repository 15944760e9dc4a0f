// Gives a running node a new key. The key is stored and used first: peers accept it because the listed key has signed
// it. Then it replaces that key in the list of nodes. A node that was interrupted in between does this by itself.

import type { MetaState } from '../meta/meta-state.ts';
import { NodeError } from '../node-error.ts';
import { fingerprintsOf, makeNodeKey, type NodeKey } from '../peer/node-key.ts';
import { replaceNodeKey } from './node-files.ts';
import type { NodeReports } from './node-reports.ts';

/** The command that lists a new key came with this cluster version. */
const RENEWAL_CLUSTER_VERSION = 2;

export interface KeyRenewalDeps {
  readonly self: string;
  readonly key: NodeKey;
  readonly dataDir: string;
  readonly meta: Pick<MetaState, 'clusterVersion' | 'node'>;
  readonly reports: Pick<NodeReports, 'newKey' | 'repeatUntil'>;
}

export class KeyRenewal {
  readonly #deps: KeyRenewalDeps;
  #key: NodeKey;
  #renewing: Promise<void> | undefined;
  #finishing: Promise<void> | undefined;

  constructor(deps: KeyRenewalDeps) {
    this.#deps = deps;
    this.#key = deps.key;
  }

  get key(): NodeKey {
    return this.#key;
  }

  /** Calls at the same time share one renewal. */
  renew(): Promise<void> {
    this.#renewing ??= this.#renew().finally(() => {
      this.#renewing = undefined;
    });
    return this.#renewing;
  }

  /** Goes on with a renewal that has begun, if there is one. */
  finishInBackground(): void {
    this.#finishing ??= this.#deps.reports
      .repeatUntil(() => this.#list())
      .finally(() => {
        this.#finishing = undefined;
      });
  }

  async #renew(): Promise<void> {
    const { self, dataDir, meta } = this.#deps;
    if (meta.clusterVersion < RENEWAL_CLUSTER_VERSION) throw new NodeError('KEY_LEVEL', '');
    if (this.#pending() === undefined) {
      const key = await makeNodeKey(self, this.#key);
      await replaceNodeKey(dataDir, key).catch((cause: unknown) => {
        throw new NodeError('KEY_NOT_STORED', dataDir, { cause });
      });
      this.#key = key;
    }
    if (await this.#list()) return;
    this.finishInBackground();
    throw new NodeError('KEY_NOT_LISTED', '');
  }

  /** One attempt to put the key into the list of nodes. False if another is needed. */
  async #list(): Promise<boolean> {
    const change = this.#pending();
    if (change !== undefined) await this.#deps.reports.newKey(change);
    return this.#pending() === undefined;
  }

  /** The change that the list of nodes needs, if it names a predecessor of the key. */
  #pending() {
    const { self: id, meta } = this.#deps;
    const [fingerprint = '', ...earlier] = fingerprintsOf(this.#key);
    const former = earlier.find((key) => key === meta.node(id)?.fingerprint);
    return former === undefined ? undefined : { id, former, fingerprint };
  }
}
