// Remembers the chains for which devices have sent valid entries that the cluster lacks, a sign of data loss. The other
// nodes are told, so that the operator sees the loss at any node. Nothing is written to disk, because devices send the
// entries again after a restart.

import type { Cluster } from '@rockpool/cluster';
import { type Bytes, toHex } from '@rockpool/protocol';
import { encodeNodeMessage, type LostMessage } from '../node-messages/node-messages.ts';
import { connectedPeers } from '../node-states.ts';

const CHAINS_MAX = 1_000;
/** If a device reports the same chain again after this time, the other nodes are told again, in case one was down. */
const REPEAT_PAUSE_MS = 60_000;

export interface LostStatus {
  /** The number of accounts and pools with lost changes. */
  readonly chains: number;
  /** The time when the oldest lost chain entry was appended, as devices claim. */
  readonly sinceMs: number;
  /**
   * Only restoring a backup can recover the changes. Letting devices return them (`rockpool grace`) would fail, because
   * a lost entry has expired or its chain has continued without it.
   */
  readonly needsRestore: boolean;
}

export type LostChainEntry = Omit<LostStatus, 'chains'>;

interface LostChain extends LostChainEntry {
  readonly toldMs: number;
  readonly isDismissed: boolean;
}

export class LostChanges {
  readonly #cluster: Cluster;
  readonly #log: { warn(fields: object, message: string): void };
  readonly #chains = new Map<string, LostChain>();

  constructor(cluster: Cluster, log: { warn(fields: object, message: string): void }) {
    this.#cluster = cluster;
    this.#log = log;
  }

  status(): LostStatus | undefined {
    const chains = [...this.#chains.values()].filter(({ isDismissed }) => !isDismissed);
    if (chains.length === 0) return undefined;
    return {
      chains: chains.length,
      sinceMs: Math.min(...chains.map(({ sinceMs }) => sinceMs)),
      needsRestore: chains.some(({ needsRestore }) => needsRestore),
    };
  }

  /** Records a lost chain entry that a client has sent to this node, and tells the other nodes. */
  track(chain: Bytes, chainEntry: LostChainEntry): void {
    if (!this.#add(chain, chainEntry)) return;
    const restore = chainEntry.needsRestore ? 1 : 0;
    this.#notifyPeers({ v: 1, type: 'lost', chain, since: chainEntry.sinceMs, restore });
  }

  /** Silences the warning for the chains recorded so far, on all nodes, until `clear` or a restart. */
  dismiss(): void {
    this.receive({ v: 1, type: 'lostDismissed' });
    this.#notifyPeers({ v: 1, type: 'lostDismissed' });
  }

  receive(message: LostMessage): void {
    if (message.type === 'lost') {
      this.#add(message.chain, { sinceMs: message.since, needsRestore: message.restore === 1 });
      return;
    }
    for (const [id, chain] of this.#chains) this.#chains.set(id, { ...chain, isDismissed: true });
  }

  /**
   * Is called when a grace period, in which devices return lost entries, opens or ends. If entries are still missing
   * afterwards, devices report them again.
   */
  clear(): void {
    this.#chains.clear();
  }

  /** Returns true if the other nodes should be told about the chain. */
  #add(chain: Bytes, chainEntry: LostChainEntry): boolean {
    const before = this.#chains.get(toHex(chain));
    if (before === undefined ? this.#chains.size >= CHAINS_MAX : before.isDismissed) return false;
    const needsRestore = chainEntry.needsRestore || before?.needsRestore === true;
    const isNew = needsRestore !== before?.needsRestore;
    const toldMs = performance.now();
    if (!isNew && toldMs - before.toldMs < REPEAT_PAUSE_MS) return false;
    const sinceMs = Math.min(chainEntry.sinceMs, before?.sinceMs ?? chainEntry.sinceMs);
    this.#chains.set(toHex(chain), { sinceMs, needsRestore, toldMs, isDismissed: false });
    if (isNew) {
      const message = 'devices have changes that the cluster has lost: run rockpool status';
      this.#log.warn({ since: new Date(sinceMs).toISOString(), needsRestore }, message);
    }
    return true;
  }

  #notifyPeers(message: LostMessage): void {
    const bytes = encodeNodeMessage(message);
    for (const { id } of connectedPeers(this.#cluster)) this.#cluster.nodes.send(id, bytes);
  }
}
