// Combines the nodes' reports into the overview that administrators see. All functions are pure.

import type { PeerState } from '@rockpool/cluster';
import {
  ADMIN_FINDING_BYTES_MAX,
  ADMIN_FINDINGS_MAX,
  type Overview,
  toCleanLine,
} from '@rockpool/protocol';
import type { NodeFacts } from '../control/control-messages.ts';
import type { Finding } from '../findings/finding.ts';
import { machineCount, machineOf, nextSteps, type Step } from '../findings/next-step.ts';
import { nodeFindings, relayFindings } from '../findings/node-findings.ts';
import { serviceFindings } from '../findings/service-findings.ts';
import { FRAME_NODES_MAX } from '../node-states.ts';
import { connectionFindings } from './failed-connections.ts';
import type { NodeReport, Reports } from './node-reports.ts';

type NodeLine = Overview['nodes'][number];

/** The nodes do not report in the same instant, so a busy cluster always shows some lag. */
const LAG_ENTRIES_MAX = 10_000;
/** One UTF-16 code unit takes at most this many bytes in UTF-8. */
const BYTES_PER_UNIT_MAX = 3;
/** The overview's wire format limits a machine's label to this length, which a long host name plus zone may exceed. */
const MACHINE_LENGTH_MAX = 255;

const NO_BACKUPS: Step = {
  tone: 'fair',
  words: 'no node makes daily backups',
  remedy: 'Set ROCKPOOL_BACKUP_DIR on one (docs/operating/backup.md).',
};

export function reportOf(facts: NodeFacts, nowMs: number): NodeReport {
  const {
    version = '',
    ready,
    sockets,
    backup,
    backupKey,
    isBackupKeyLearned,
    cluster,
  } = facts.status;
  const { relayDigest } = facts;
  return {
    ready: ready ? 1 : 0,
    away: cluster.peers.filter(({ connected }) => !connected).length,
    committed: cluster.groups.reduce((sum, group) => sum + group.commitIndex, 0),
    applied: cluster.groups.reduce((sum, group) => sum + group.appliedIndex, 0),
    figures: {
      version,
      sockets: sockets.device + sockets.anonymous,
      ...(backup && { backupMs: Math.floor(backup.newestMs ?? 0) }),
      ...(backupKey && (isBackupKeyLearned ? { learnedBackupKey: backupKey } : { backupKey })),
      ...(relayDigest && { relayDigest }),
    },
    findings: ownFindings(facts, nowMs),
  };
}

/** Lists the problems of this node and its services. A finding neither `good` nor `bad` gets the tone `fair`. */
function ownFindings(facts: NodeFacts, nowMs: number): readonly Step[] {
  const { cluster, backup } = facts.status;
  const here = (finding: Finding) => ({
    ...finding,
    words: `at node ${cluster.self.name}, ${finding.words}`,
  });
  const ofNode = nodeFindings(facts, nowMs).filter(({ tone, check }) =>
    check === 'backup' ? backup !== undefined : tone === 'bad' && check !== 'node',
  );
  // The nodes of one machine use the same services, so a service's finding is worded alike on those nodes and shown
  // once.
  const ofServices = (facts.status.services ?? []).flatMap((service) => {
    const namesMachine = service.silent || service.kind === 'mailbox' || service.kind === 'standby';
    const found = serviceFindings({ services: [service] });
    return machineCount(cluster) > 1 && !namesMachine ? found.map(here) : found;
  });
  return [...ofNode.map(here), ...ofServices]
    .filter(({ tone }) => tone !== 'good')
    .map(
      ({ tone, words, remedy = '' }): Step => ({
        tone: tone === 'bad' ? tone : 'fair',
        words,
        remedy,
      }),
    )
    .sort(byUrgency)
    .slice(0, ADMIN_FINDINGS_MAX)
    .map(truncateStep);
}

function byUrgency(one: Step, other: Step): number {
  return Number(other.tone === 'bad') - Number(one.tone === 'bad');
}

function truncateStep({ tone, words, remedy }: Step): Step {
  return { tone, words: fit(words), remedy: fit(remedy) };
}

/** Makes the text one line that fits the wire format, because a finding may quote a path or a system error. */
function fit(words: string): string {
  return toCleanLine(words)
    .slice(0, ADMIN_FINDING_BYTES_MAX / BYTES_PER_UNIT_MAX)
    .toWellFormed();
}

export function overviewOf(
  facts: NodeFacts,
  others: Reports,
  nowMs: number,
  ownFailures: NodeReport['unconnected'] = [],
): Omit<Overview, 'level' | 'settings'> {
  const { self, peers, groups } = facts.status.cluster;
  const own = reportOf(facts, nowMs);
  const reports = new Map([[self.id, own], ...others]);
  const committed = Math.max(...[...reports.values()].map((report) => report.committed));
  const all: PeerState[] = [{ node: self, connected: true, isBehind: false }, ...peers];
  all.sort((a, b) => a.node.name.localeCompare(b.node.name, 'en', { numeric: true }));
  const hasMachines = machineCount(facts.status.cluster) > 1;
  const nodes = all.map((peer): NodeLine => {
    const { id, name, zone } = peer.node;
    const leads = groups.filter(({ leader }) => leader === id).length;
    const machine = `${machineOf(peer.node)}${zone === undefined ? '' : ` (${zone})`}`;
    const isNamed = hasMachines || (peer.node.machine ?? zone) !== undefined;
    const line = { name, leads, ...(isNamed && { machine: machine.slice(0, MACHINE_LENGTH_MAX) }) };
    const report = reports.get(id);
    if (report === undefined) return { ...line, state: peer.connected ? 'silent' : 'away' };
    const lag = Math.max(0, committed - report.applied);
    return { ...line, state: report.ready ? 'ready' : 'waiting', lag, figures: report.figures };
  });
  const lacksBackups = nodes.every(({ figures }) => figures && figures.backupMs === undefined);
  const reported = all.flatMap(({ node }) => {
    const report = reports.get(node.id);
    return report ? [...worseThan(own, report, node.name), ...report.findings] : [];
  });
  const unconnected = connectionFindings([
    ...ownFailures,
    ...[...others.values()].flatMap((report) => report.unconnected ?? []),
  ]);
  const doubts = [...unconnected, ...reported].filter(({ tone }) => tone === 'fair');
  const findings = [
    ...doubts,
    ...nextSteps(facts.status),
    ...nodes.flatMap(slowNodeFindings),
    ...reported,
    ...relayFindings(facts, nodes).map(
      ({ words, remedy = '' }): Step => ({ tone: 'bad', words: fit(words), remedy }),
    ),
    ...(lacksBackups ? [NO_BACKUPS] : []),
  ]
    .sort(byUrgency)
    .filter((step, at, steps) => steps.findIndex(({ words }) => words === step.words) === at);
  const shown = nodes
    .toSorted((a, b) => Number(a.state === 'ready') - Number(b.state === 'ready'))
    .slice(0, FRAME_NODES_MAX);
  return {
    time: nowMs,
    groups: groups.length,
    nodes: nodes.filter((node) => shown.includes(node)),
    findings: findings.slice(0, ADMIN_FINDINGS_MAX).map(truncateStep),
    ...(doubts.length > 0 && { unsure: 1 }),
    ...(unconnected.length > 0 && { unconnected: 1 }),
  };
}

/**
 * Reports another node only if it is less ready, or reaches fewer peers, than this node. `nextSteps` already reports
 * the problems that this node has too.
 */
function worseThan(own: NodeReport, { ready, away }: NodeReport, name: string): readonly Step[] {
  if (ready >= own.ready && away <= own.away) return [];
  const words = `node ${name} ${away > own.away ? 'does not reach all nodes' : 'is not ready'}`;
  return [{ tone: 'bad', words, remedy: 'If that lasts, run rockpool status there.' }];
}

function slowNodeFindings({ name, state, lag = 0 }: NodeLine): readonly Step[] {
  if (state !== 'silent' && lag <= LAG_ENTRIES_MAX) return [];
  const words = `node ${name} ${state === 'silent' ? 'does not answer' : 'is far behind'}`;
  return [{ tone: 'bad', words, remedy: 'If that lasts, run rockpool doctor there.' }];
}
