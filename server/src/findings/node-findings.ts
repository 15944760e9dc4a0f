// Derives findings from the facts that a running node reports about itself.

import type { NodeFacts, PeerFigures } from '../control/control-messages.ts';
import { durationOf } from '../phrases.ts';
import type { Finding } from './finding.ts';
import { fullDisk, machineCount, nodesOf } from './next-step.ts';

const DAY_MS = 24 * 3600 * 1000;
const BACKUP_AGE_MAX_MS = 2 * DAY_MS;
/** A backup may lack the latest changes for this long, which is twice the longest pause between two backups. */
const BACKUP_BEHIND_MAX_MS = 2 * 3600 * 1000;
const CONNECTIONS_MIN = 1_000;
/** A healthy hard disk confirms a write within about 50 ms. */
const SYNC_MAX_MS = 200;
/** A disk is called slow only after this many writes, because with fewer, one slow write sets the 99th percentile. */
const SYNC_SAMPLES_MIN = 200;
/** The disk counts as filling up when less than this multiple of the minimum is free. */
const FREE_FACTOR = 4;
const MEGABYTE = 1_000_000;

export function nodeFindings(facts: NodeFacts, nowMs: number): readonly Finding[] {
  return [
    readiness(facts),
    ...clockFindings(facts.status),
    passkeys(facts),
    openFiles(facts),
    diskSpeed(facts),
    freeSpace(facts),
    backup(facts, nowMs),
  ];
}

/**
 * All nodes must have the same relay secret, because a client may get its credentials from one machine and use the
 * relay of another.
 */
export function relayFindings(
  { relayDigest }: NodeFacts,
  peers: readonly PeerFigures[],
): readonly Finding[] {
  const others = peers.filter(({ figures }) => figures && figures.relayDigest !== relayDigest);
  if (others.length === 0) return [];
  const words = `the relay or its secret differs between this node and ${nodesOf(others.map(({ name }) => name))}, so relayed connections can fail`;
  const remedy =
    'Give all machines the same ROCKPOOL_RELAY, and with separate containers the same RELAY_SECRET (docs/operating/machines.md).';
  return [{ check: 'relay', tone: 'bad', words, remedy }];
}

function readiness({ status: { ready, cluster } }: NodeFacts): Finding {
  const away = cluster.peers.filter(({ connected }) => !connected).map(({ node }) => node.name);
  const remedy = 'rockpool status says why.';
  const name = `node ${cluster.self.name}`;
  if (!ready) return { check: 'node', tone: 'bad', words: `${name} is not ready`, remedy };
  const refusing = fullDisk(cluster);
  if (refusing !== undefined) return { check: 'node', ...refusing, tone: 'bad' };
  if (away.length === 0) return { check: 'node', tone: 'good', words: `${name} is ready` };
  const words = `${name} is ready, and has no connection to ${away.join(', ')}`;
  return { check: 'node', tone: 'bad', words, remedy };
}

/** The clock is reported as good only in a cluster of several machines, because the nodes of one machine share the same clock. */
export function clockFindings({ cluster }: NodeFacts['status']): readonly Finding[] {
  if (cluster.isClockOff) {
    const words = 'the clock differs from the other nodes by more than 5 s';
    const remedy = 'Let the machine set its clock by NTP: timedatectl shows whether it does.';
    return [{ check: 'clock', tone: 'bad', words, remedy }];
  }
  const isCompared = machineCount(cluster) > 1 && cluster.peers.some(({ connected }) => connected);
  return isCompared
    ? [{ check: 'clock', tone: 'good', words: 'the clock agrees with the other nodes' }]
    : [];
}

function passkeys({ rpId, passkeyHosts }: NodeFacts): Finding {
  const others = passkeyHosts.filter((host) => host !== rpId);
  if (others.length === 0) {
    return { check: 'passkeys', tone: 'good', words: `passkeys are bound to ${rpId}` };
  }
  return {
    check: 'passkeys',
    tone: 'bad',
    words: `passkeys are bound to ${others.join(', ')}, and this node serves ${rpId}, so they do not work`,
    remedy: `Set ROCKPOOL_HOST to ${others[0]} again, or name it first in ROCKPOOL_FORMER_HOSTS.`,
  };
}

function openFiles({ connectionsMax }: NodeFacts): Finding {
  const check = 'files';
  if (connectionsMax === undefined) return { check, tone: 'good', words: 'no limit of open files' };
  const words = `the limit of open files allows ${connectionsMax} connections`;
  if (connectionsMax >= CONNECTIONS_MIN) return { check, tone: 'good', words };
  const remedy = 'Raise it: LimitNOFILE= of systemd, ulimits of a container.';
  return { check, tone: 'bad', words, remedy };
}

function diskSpeed({ status: { cluster } }: NodeFacts): Finding {
  const { p99Ms, batches } = cluster.syncs;
  const words = `the disk confirms 99 % of the writes within ${p99Ms.toFixed(1)} ms`;
  if (p99Ms <= SYNC_MAX_MS) return { check: 'disk', tone: 'good', words };
  if (batches < SYNC_SAMPLES_MIN) {
    const remedy = `Ask again later: it has had only ${batches} writes.`;
    return { check: 'disk', tone: 'unknown', words, remedy };
  }
  const remedy = 'Every change waits for it: use an SSD, or take other work off this disk.';
  return { check: 'disk', tone: 'bad', words, remedy };
}

function freeSpace({ disk, status: { cluster } }: NodeFacts): Finding {
  const { freeBytes, freeBytesMin, freeBytesToResume = 0 } = disk;
  const words = `${Math.round(freeBytes / MEGABYTE)} MB are free on the disk`;
  if (cluster.full.includes(cluster.self.name) && freeBytes < freeBytesToResume) {
    const missing = Math.ceil((freeBytesToResume - freeBytes) / MEGABYTE);
    const remedy = `Free ${missing} MB more, and this node has room for changes again.`;
    return { check: 'space', tone: 'bad', words, remedy };
  }
  if (freeBytes >= FREE_FACTOR * freeBytesMin) return { check: 'space', tone: 'good', words };
  const least = Math.round(freeBytesMin / MEGABYTE);
  const remedy = `Free some space. Below 1 GB the mailbox takes no files by default, and below ${least} MB this disk takes nothing.`;
  return { check: 'space', tone: 'bad', words, remedy };
}

function backup({ status }: NodeFacts, nowMs: number): Finding {
  const { backup: state, backupKey } = status;
  const check = 'backup';
  if (state === undefined) {
    const remedy = 'One node should, by its ROCKPOOL_BACKUP_DIR. With docker compose, node 1 does.';
    return { check, tone: 'unknown', words: 'this node makes no daily backups', remedy };
  }
  const { newestMs, failure, behindSinceMs } = state;
  const age = newestMs === undefined ? undefined : nowMs - newestMs;
  const words =
    age === undefined ? 'there is no backup' : `the newest backup was made ${durationOf(age)} ago`;
  const isOld = age === undefined || age > BACKUP_AGE_MAX_MS;
  if (failure !== undefined) return { check, tone: 'bad', words, remedy: failure };
  if (isOld) return { check, tone: 'bad', words, remedy: 'The log of this node says why.' };
  if (behindSinceMs !== undefined) {
    const lacks = 'the newest backup lacks the latest changes';
    return nowMs - behindSinceMs > BACKUP_BEHIND_MAX_MS
      ? { check, tone: 'bad', words: lacks, remedy: 'The log of this node says why.' }
      : {
          check,
          tone: 'unknown',
          words: lacks,
          remedy: 'It is renewed by itself, usually within a minute.',
        };
  }
  // The text speaks only of new backups, because the key may have been set after the newest backup was made.
  const encrypted = backupKey === undefined ? 'not encrypted' : 'and new ones are encrypted';
  return { check, tone: 'good', words: `${words}, ${encrypted}` };
}
