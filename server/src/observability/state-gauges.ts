// Defines the gauges of a node. Their values are read at each request.

import type { ClusterStatus } from '@rockpool/cluster';
import type { StunMetrics } from '@rockpool/stun';
import { Gauge, type Registry } from 'prom-client';
import type { BackupState } from '../backup/daily-backups.ts';
import type { GraceStatus } from '../directory/grace-queries.ts';
import type { ServiceHealth } from './service-health.ts';

export interface MetricSources {
  /** Resolves with the same answer as /readyz. */
  ready(): Promise<boolean>;
  status(): Promise<ClusterStatus>;
  /** Resolves with the free space on the data directory's disk, and the minimum below which changes are refused. */
  disk(): Promise<{ readonly freeBytes: number; readonly freeBytesMin: number }>;
  sockets(): { readonly anonymous: number; readonly device: number };
  presence(): { readonly local: number; readonly remote: number };
  stun(): Promise<StunMetrics | undefined>;
  services(): readonly ServiceHealth[];
  grace(): Promise<GraceStatus | undefined>;
  lostChains(): number;
  /** Returns undefined if this node makes no daily backups. */
  backup(status: ClusterStatus): BackupState | undefined;
}

const LOOP_LAG_HELP =
  "Longest delay of the event loop of the cluster's thread within the last 10 to 20 s";
const UNDECIDED_HELP = 'Accounts and pools whose history is not chosen yet after a restore';
const LOST_HELP = 'Accounts and pools of which devices have shown changes that the cluster lost';

type MakeGauge = ReturnType<typeof gaugeMaker>;

function gaugeMaker(registry: Registry) {
  return <L extends string>(name: string, help: string, labelNames: readonly L[]): Gauge<L> =>
    new Gauge({ name, help, labelNames, registers: [registry] });
}

/** Registers the gauges. Returns a function that sets them to their current values. */
export function stateGauges(registry: Registry, sources: MetricSources): () => Promise<void> {
  const gauge = gaugeMaker(registry);
  const sockets = gauge('rockpool_sockets', 'Open WebSockets', ['state']);
  const presence = gauge('rockpool_presence_entries', 'Devices online, per pool', ['held']);
  const leads = gauge('rockpool_group_leader', '1 if this node leads the group', ['group']);
  const applied = gauge('rockpool_group_applied_index', 'Newest applied log entry', ['group']);
  const commits = gauge('rockpool_group_commit_index', 'Newest committed log entry', ['group']);
  const loopLag = gauge('rockpool_loop_lag_seconds', LOOP_LAG_HELP, []);
  const peers = gauge('rockpool_peer_connected', '1 while the peer is connected', ['peer']);
  const refusals = gauge(
    'rockpool_peer_refused',
    'Connections and frames that the peer port refused since the start',
    ['code'],
  );
  const level = gauge(
    'rockpool_level',
    'Level of the cluster, and the newest one that this node knows',
    ['of'],
  );
  const full = gauge('rockpool_full_disks', 'Nodes whose disk is nearly full', []);
  const graceEnd = gauge(
    'rockpool_grace_end_timestamp_seconds',
    'End of the grace period after a restore; 0 if there is none',
    [],
  );
  const lost = gauge('rockpool_lost_chains', LOST_HELP, []);
  const branched = gauge('rockpool_branched_chains', UNDECIDED_HELP, ['state']);
  const behind = gauge('rockpool_peer_behind', '1 if the peer lost confirmed data', ['peer']);
  const showHealth = healthGauges(gauge);
  const showBackup = backupGauges(gauge);
  const showServices = serviceGauges(gauge);
  const showStun = stunGauges(gauge);
  return async () => {
    // All sources are awaited first, so that all gauges are set at the same moment.
    const [status, grace, isReady, disk, stun] = await Promise.all([
      sources.status(),
      sources.grace(),
      sources.ready(),
      sources.disk(),
      sources.stun(),
    ]);
    showHealth(isReady, status.isClockOff, disk);
    showBackup(sources.backup(status));
    showServices(sources.services());
    const { anonymous, device } = sources.sockets();
    sockets.set({ state: 'anonymous' }, anonymous);
    sockets.set({ state: 'device' }, device);
    const { local, remote } = sources.presence();
    presence.set({ held: 'local' }, local);
    presence.set({ held: 'remote' }, remote);
    graceEnd.set((grace?.endsAtMs ?? 0) / 1000);
    branched.set({ state: 'collected' }, (grace?.chains ?? 0) - (grace?.undecided ?? 0));
    branched.set({ state: 'undecided' }, grace?.undecided ?? 0);
    lost.set(sources.lostChains());
    for (const { group, role, appliedIndex, commitIndex } of status.groups) {
      leads.set({ group }, role === 'leader' ? 1 : 0);
      applied.set({ group }, appliedIndex);
      commits.set({ group }, commitIndex);
    }
    loopLag.set(status.loopLagMs / 1000);
    for (const [code, count] of Object.entries(status.refusals)) refusals.set({ code }, count);
    full.set(status.full.length);
    level.set({ of: 'cluster' }, status.level.cluster);
    level.set({ of: 'node' }, status.level.newest);
    // Without the reset, the gauges of a node that has left would remain and trigger alarms.
    peers.reset();
    behind.reset();
    for (const { node, connected, isBehind } of status.peers) {
      peers.set({ peer: node.name }, connected ? 1 : 0);
      behind.set({ peer: node.name }, isBehind ? 1 : 0);
    }
    showStun(stun);
  };
}

function healthGauges(
  gauge: MakeGauge,
): (
  isReady: boolean,
  isClockOff: boolean,
  disk: Awaited<ReturnType<MetricSources['disk']>>,
) => void {
  const ready = gauge('rockpool_ready', '1 if the node can serve everything, as /readyz', []);
  const clockOff = gauge(
    'rockpool_clock_off',
    '1 if the clock differs by more than 5 s from those of the other nodes',
    [],
  );
  const free = gauge(
    'rockpool_disk_free_bytes',
    'Free space on the disk of the data directory',
    [],
  );
  const freeMin = gauge(
    'rockpool_disk_free_min_bytes',
    'ROCKPOOL_DISK_FREE_MIN: with less free space, a disk counts as nearly full',
    [],
  );
  return (isReady, isClockOff, { freeBytes, freeBytesMin }) => {
    ready.set(isReady ? 1 : 0);
    clockOff.set(isClockOff ? 1 : 0);
    free.set(freeBytes);
    freeMin.set(freeBytesMin);
  };
}

function backupGauges(gauge: MakeGauge): (state: BackupState | undefined) => void {
  const newest = gauge(
    'rockpool_backup_timestamp_seconds',
    'When the newest daily backup was made; 0 if there is none',
    [],
  );
  const behind = gauge(
    'rockpool_backup_behind_seconds',
    'How long changes have waited for a backup',
    [],
  );
  const failing = gauge('rockpool_backup_failing', '1 if the last try of a backup failed', []);
  const accounts = gauge('rockpool_backup_accounts', 'Accounts in the newest backup', []);
  return (state) => {
    for (const each of [newest, behind, failing, accounts]) each.remove({});
    if (state === undefined) return;
    const nowMs = Date.now();
    newest.set((state.newestMs ?? 0) / 1000);
    behind.set((nowMs - (state.behindSinceMs ?? nowMs)) / 1000);
    failing.set(state.failure === undefined ? 0 : 1);
    if (state.accounts !== undefined) accounts.set(state.accounts);
  };
}

function serviceGauges(gauge: MakeGauge): (services: readonly ServiceHealth[]) => void {
  const up = gauge(
    'rockpool_service_up',
    'What clients are told to use: 1 works, 0 fails, -1 cannot be checked from this node',
    ['kind', 'url'],
  );
  const end = gauge(
    'rockpool_certificate_end_timestamp_seconds',
    'End of the certificate of the reverse proxy',
    ['url'],
  );
  const onlyCopies = gauge(
    'rockpool_only_copies',
    'Mailboxes with mail or backups that no other machine of the cluster has',
    [],
  );
  const ailing = gauge(
    'rockpool_ailing_mailboxes',
    'Mailboxes that lack room, cannot write, or have lost data; also 1 while none is active',
    [],
  );
  return (services) => {
    ailing.set(services.filter((it) => it.trouble || it.damaged || it.fault === 'vacant').length);
    onlyCopies.set(services.filter(({ isOnlyCopy }) => isOnlyCopy).length);
    up.reset();
    end.reset();
    for (const { kind, url, state, endMs } of services) {
      up.set({ kind, url }, { up: 1, down: 0, unknown: -1 }[state]);
      if (endMs !== undefined) end.set({ url }, endMs / 1000);
    }
  };
}

function stunGauges(gauge: MakeGauge): (counted: StunMetrics | undefined) => void {
  const stun = gauge('rockpool_stun_datagrams', 'STUN messages since the start', ['outcome']);
  const stunNamed = gauge('rockpool_stun_answers', 'STUN answers by kind of address', ['scope']);
  const stunTcp = gauge(
    'rockpool_stun_tcp_connections',
    'TCP connections to the STUN server: open now; accepted, refused and cut off since the start',
    ['outcome'],
  );
  const dropped = gauge('rockpool_stun_send_dropped', 'STUN answers that could not be sent', []);
  return (counted) => {
    for (const [outcome, count] of Object.entries(counted?.outcomes ?? {})) {
      stun.set({ outcome }, count);
    }
    dropped.set(counted?.sendDropped ?? 0);
    for (const [scope, count] of Object.entries(counted?.named ?? {})) {
      stunNamed.set({ scope }, count);
    }
    for (const [outcome, count] of Object.entries(counted?.tcp ?? {})) {
      stunTcp.set({ outcome }, count);
    }
  };
}
