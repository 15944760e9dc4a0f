// Defines the metrics of a mailbox. No label names a pool, an account or an address.

import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { withProcessMetrics } from '../observability/metrics.ts';
import type { Backups } from './backup/backups.ts';
import type { RouteDeps } from './routes.ts';

const PUT_BUCKETS_SECONDS = [0.005, 0.02, 0.1, 0.5, 2, 10, 60];

export class MailboxMetrics {
  readonly #registry = new Registry();
  readonly contentType = this.#registry.contentType;
  readonly requests = new Counter({
    name: 'rockpool_mailbox_requests_total',
    help: 'Requests that were answered, by their name and HTTP status',
    labelNames: ['request', 'status'],
    registers: [this.#registry],
  });
  readonly ended = new Counter({
    name: 'rockpool_mailbox_items_ended_total',
    help: 'Items that were replaced, evicted, dropped, expired, or lost by damage',
    labelNames: ['reason'],
    registers: [this.#registry],
  });
  readonly putSeconds = new Histogram({
    name: 'rockpool_mailbox_put_seconds',
    help: 'Time from the beginning of an upload until it is durable',
    buckets: PUT_BUCKETS_SECONDS,
    registers: [this.#registry],
  });

  observe(
    { keeper, waits, tickets }: Pick<RouteDeps, 'keeper' | 'waits' | 'tickets'>,
    quotaBytes: number,
  ): void {
    const gauge = this.#gauge;
    gauge('rockpool_mailbox_bytes', 'What the items count in the quota', () => keeper.total.bytes);
    gauge('rockpool_mailbox_quota_bytes', 'The quota for all items', () => quotaBytes);
    gauge('rockpool_mailbox_items', 'Stored items', () => keeper.total.items);
    gauge('rockpool_mailbox_boxes', 'Pools with items or a switch', () => keeper.total.boxes);
    gauge('rockpool_mailbox_waits', 'Devices that wait for a change', () => waits.size);
    gauge('rockpool_mailbox_disk_free_bytes', 'Free space of its disk', () => keeper.freeBytes);
    const hasKey =
      '1 once a node has told the key of the tickets; until then every device is refused';
    gauge('rockpool_mailbox_has_key', hasKey, async () => Number(await tickets.hasKey()));
    const used = 'How full it is: of its quota, or of the room on its disk if that is less';
    gauge('rockpool_mailbox_used_ratio', used, () => keeper.usedPercent / 100);
  }

  observeBackups(backups: Backups, quotaBytes: number): void {
    const [gauge, { usage }] = [this.#gauge, backups];
    gauge('rockpool_mailbox_backup_up', '1 while the store of backups works', () =>
      Number(backups.isUp),
    );
    gauge('rockpool_mailbox_backup_bytes', 'What backups count in their quota', () =>
      usage.of('bytes'),
    );
    gauge('rockpool_mailbox_backup_deleted_bytes', 'Deleted items that are not erased yet', () =>
      usage.of('deleted'),
    );
    gauge('rockpool_mailbox_backup_quota_bytes', 'The quota for all backups', () => quotaBytes);
    gauge(
      'rockpool_mailbox_backup_used_ratio',
      'How full their quota or disk is',
      () => backups.usedPercent / 100,
    );
    gauge('rockpool_mailbox_backup_items', 'Stored items of backups', () => usage.of('items'));
    gauge(
      'rockpool_mailbox_backup_pools',
      'Pools with a backup or its switch',
      () => backups.poolCount,
    );
    gauge(
      'rockpool_mailbox_backup_damaged',
      'Objects that are missing or damaged, and not yet replaced',
      () => backups.damaged,
    );
  }

  readonly #gauge = (name: string, help: string, read: () => number | Promise<number>) => {
    const registers = [this.#registry];
    const made: Gauge = new Gauge({
      name,
      help,
      registers,
      collect: async () => made.set(await read()),
    });
  };

  text(): Promise<string> {
    return withProcessMetrics(this.#registry).metrics();
  }
}
