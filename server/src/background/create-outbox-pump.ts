// Delivers the outbox messages of every group that this node leads to other shards: at least once, in any order, until each
// has a final reply. Two nodes that both believe they lead do no harm, because the receiving command is idempotent.

import { exponentialMs } from '@rockpool/async/backoff';
import type { ErrorCode } from '@rockpool/protocol';
import { encodeCommand } from '../directory/commands.ts';
import { decodeEvent } from '../directory/events.ts';
import { prefixOf } from '../directory/keys.ts';
import type { Bytes } from '../directory/ports.ts';
import { decodeReply } from '../directory/replies.ts';
import { outboxRow } from '../directory/rows.ts';
import type { BackgroundCluster, Timers } from './background-cluster.ts';

/** At most this many messages of one group are delivered at the same time. */
const IN_FLIGHT_MAX = 16;
const ROWS_PER_SCAN_MAX = 256;
const RETRY_PAUSES = { firstMs: 100, maxMs: 10_000 };

/** These refusals end the delivery of a message: the account no longer exists, or its list of pools is full. */
const FINAL_REFUSALS: ReadonlySet<ErrorCode> = new Set(['CHAIN_UNKNOWN', 'CHAIN_QUOTA']);

export interface OutboxPumpOptions {
  readonly cluster: BackgroundCluster;
  readonly timers: Timers;
  /** Is called when a delivery has failed and will be repeated. */
  readonly onRetry: (group: number, reason: unknown) => void;
}

export interface OutboxPump {
  /** Starts no more deliveries, and resolves when the running deliveries have ended. */
  stop(): Promise<void>;
}

/** The pump runs at once, and again whenever a message is added, this node becomes leader, or a retry is due. */
export function createOutboxPump(options: OutboxPumpOptions): OutboxPump {
  const { cluster } = options;
  const pumps = new Map(cluster.groups.map((group) => [group, new GroupPump(group, options)]));
  cluster.onLeadership((group, leader) => {
    if (leader) pumps.get(group)?.wake();
  });
  cluster.onEvent(({ group, event }) => {
    const decoded = decodeEvent(event);
    if (decoded.ok && decoded.value.event === 'outboxAdded') pumps.get(group)?.wake();
  });
  for (const pump of pumps.values()) pump.wake();
  return {
    async stop() {
      await Promise.all([...pumps.values()].map((pump) => pump.stop()));
    },
  };
}

type SlotRow = Awaited<ReturnType<BackgroundCluster['scanGroup']>>[number];

class GroupPump {
  readonly #group: number;
  readonly #options: OutboxPumpOptions;
  #running: Promise<void> | undefined;
  #wokenWhileRunning = false;
  #stopped = false;
  #failures = 0;
  #cancelRetry: (() => void) | undefined;

  constructor(group: number, options: OutboxPumpOptions) {
    this.#group = group;
    this.#options = options;
  }

  wake(): void {
    if (this.#stopped) return;
    if (this.#running !== undefined) {
      this.#wokenWhileRunning = true;
      return;
    }
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    this.#running = this.#drain().finally(() => {
      this.#running = undefined;
      if (!this.#wokenWhileRunning) return;
      this.#wokenWhileRunning = false;
      this.wake();
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#cancelRetry?.();
    await this.#running;
  }

  /** Continues after a failed message: one shard without a leader must not delay messages to the others. */
  async #drain(): Promise<void> {
    const { cluster, onRetry } = this.#options;
    const page = { prefix: prefixOf('outbox'), limit: ROWS_PER_SCAN_MAX };
    let failure: PromiseRejectedResult | undefined;
    let after: SlotRow | undefined;
    try {
      while (!this.#stopped && cluster.isLeader(this.#group)) {
        const rows = await cluster.scanGroup(this.#group, { ...page, ...(after && { after }) });
        if (rows.length === 0) {
          if (failure !== undefined) throw failure.reason;
          if (after === undefined) return;
          this.#failures = 0;
        }
        after = rows.at(-1);
        for (let at = 0; at < rows.length && !this.#stopped; at += IN_FLIGHT_MAX) {
          const batch = rows.slice(at, at + IN_FLIGHT_MAX).map((row) => this.#deliver(row));
          for (const result of await Promise.allSettled(batch)) {
            if (result.status === 'rejected') failure ??= result;
          }
        }
      }
    } catch (reason) {
      if (this.#stopped) return;
      onRetry(this.#group, reason);
      this.#retryLater();
    }
  }

  #retryLater(): void {
    const delayMs = exponentialMs(RETRY_PAUSES, this.#failures++);
    this.#cancelRetry = this.#options.timers.after(delayMs, () => {
      this.#cancelRetry = undefined;
      this.wake();
    });
  }

  async #deliver(row: SlotRow): Promise<void> {
    const { cluster } = this.#options;
    const message = outboxRow.decode(row.value);
    await this.#submit(message.user[0], encodeCommand(message));
    const id = row.key.slice(prefixOf('outbox').length);
    await cluster.submit(row.slot, encodeCommand({ kind: 'outboxDone', id }));
  }

  async #submit(slot: number, command: Bytes): Promise<void> {
    const { reply } = await this.#options.cluster.submit(slot, command);
    const decoded = decodeReply(reply);
    if (!decoded.ok)
      throw new Error(`the reply to an outbox message is unreadable: ${decoded.detail}`);
    if (decoded.value.ok || FINAL_REFUSALS.has(decoded.value.code)) return;
    throw new Error(`an outbox message was refused: ${decoded.value.code}`);
  }
}
