// Turns a node's checks of the services that clients use into findings.

import type { NodeStatus } from '../control/control-messages.ts';
import type { ServiceHealth } from '../observability/service-health.ts';
import { joinWithAnd } from '../phrases.ts';
import type { Finding } from './finding.ts';

const CHECKS = {
  'front-door': 'public',
  certificate: 'certificate',
  stun: 'stun',
  relay: 'relay',
  mailbox: 'mailbox',
  standby: 'mailbox',
} as const;

/**
 * The words that precede a service's URL in a finding. For the public URL they name the reverse proxy, because a node
 * in a container may have reached the proxy internally, which does not prove that the URL works from outside.
 */
const URL_PREFIXES: Partial<Record<ServiceHealth['kind'], string>> = {
  'front-door': 'the reverse proxy of ',
  mailbox: 'the mailbox at ',
  standby: 'the standby mailbox at ',
};

const SERVICE_NAMES: Partial<Record<ServiceHealth['kind'], string>> = {
  'front-door': 'reverse proxy',
  stun: 'STUN server',
};

const STANDBY_FAULTS = {
  silent: ['does not answer', 'Start it, or read its log.'],
  cutOff: ['does not reach the active one', 'Open the port of the mailboxes between the machines.'],
  behind: ['cannot copy the mail and backups', 'Its log says why.'],
} as const;

const FREE_SPACE =
  'Free space on its disk: it needs more than ROCKPOOL_MAILBOX_FREE_MIN, by default 1 GB.';
const ERRORS = {
  full: ['takes nothing, because its disk is full', FREE_SPACE],
  noFiles: ['takes no files, because its disk is nearly full', FREE_SPACE],
  cannotWrite: [
    'cannot write to its disk',
    'Repair the disk, or mount it for writing. Its log has the error.',
  ],
  noStore: [
    'cannot use the store of its backups',
    'Read its log, and check ROCKPOOL_MAILBOX_BACKUP_STORE.',
  ],
  quota: [
    'has nearly used the quota for backups, which take no files from 90 % on',
    'Raise ROCKPOOL_MAILBOX_BACKUP_QUOTA.',
  ],
} as const;

export function serviceFindings({
  services = [],
}: Pick<NodeStatus, 'services'>): readonly Finding[] {
  const findings = services.flatMap((service): Finding | readonly Finding[] => {
    const { kind, url, state, endMs, copiedPercent = 100 } = service;
    const check = CHECKS[kind];
    // If a service is down and has reported an error (`trouble`), only that error is shown, by healthFindings. It is
    // the cause, and has the more useful remedy.
    if (state === 'down' && service.trouble && service.fault !== 'cutOff') return [];
    if (state === 'down') return { check, tone: 'bad', ...faultOf(service) };
    if (copiedPercent < 100)
      return {
        check,
        tone: 'good',
        words: `${URL_PREFIXES.standby}${url} has copied ${copiedPercent} %`,
      };
    if (service.copiedPercent)
      return {
        check,
        tone: 'good',
        words: `${URL_PREFIXES.standby}${url} answers, and has a whole copy`,
      };
    if (state === 'up') {
      const asked = `${URL_PREFIXES[kind] ?? ''}${url}`;
      const words = endMs === undefined ? `${asked} answers` : certificateExpiryText(url, endMs);
      return { check, tone: 'good', words };
    }
    return {
      check,
      tone: 'unknown',
      words:
        kind === 'certificate'
          ? `the certificate of ${url} could not be checked`
          : `no answer has come from ${url} yet`,
      remedy:
        'The node may have no way there. Check it from another network (docs/operating/operations.md).',
    };
  });
  const all = [...findings, ...services.flatMap(healthFindings), ...copyFindings(services)];
  // Duplicate findings are removed, because one relay has several URLs.
  return [...new Map(all.map((finding) => [finding.words, finding])).values()];
}

export function copyFindings(services: readonly ServiceHealth[]): readonly Finding[] {
  const check = 'mailbox';
  return services.flatMap(({ kind, url, state, isOnlyCopy }): readonly Finding[] => {
    if (isOnlyCopy && kind === 'mailbox') {
      const words = `mail and the backups of pools have one copy, at ${url}`;
      const remedy = 'Keep that machine and its data until a standby mailbox has a whole copy.';
      return [{ check, tone: 'bad', words, remedy }];
    }
    if (isOnlyCopy) {
      const words = `some backups of pools may have one copy, at the former mailbox ${url}`;
      const remedy =
        'Run it with its data until it has handed them over. The active mailbox needs room for them.';
      return [{ check, tone: 'bad', words, remedy }];
    }
    const isAlone =
      kind === 'mailbox' && state === 'up' && !services.some((it) => it.kind === 'standby');
    const words = 'mail and the backups of pools have one copy, because no mailbox stands by';
    return isAlone ? [{ check, tone: 'good', words }] : [];
  });
}

export function healthFindings({
  kind,
  url,
  trouble: error,
  damaged,
}: ServiceHealth): readonly Finding[] {
  const said: (readonly [string, string])[] = error ? [ERRORS[error]] : [];
  if (damaged)
    said.push([
      `has damaged items that no copy has replaced: ${damaged}`,
      'Devices upload them again if they can. Check its disk (docs/operating/mailbox-server.md).',
    ]);
  return said.map(([words, remedy]) => ({
    ...{ check: 'mailbox', tone: 'bad', remedy },
    words: `${URL_PREFIXES[kind]}${url} ${words}`,
  }));
}

function faultOf({
  kind,
  url,
  endMs,
  silent,
  fault,
}: ServiceHealth): Pick<Finding, 'words' | 'remedy'> {
  const remedy = 'Start it, or read its log. Without it, some devices cannot connect.';
  if (silent !== undefined) {
    return {
      words: `the ${SERVICE_NAMES[kind] ?? kind} at ${joinWithAnd(silent)} does not answer`,
      remedy: 'The other machines serve meanwhile. If this one stays away, take it out of DNS.',
    };
  }
  if (fault === 'vacant')
    return {
      words: 'no mailbox is active, so people who are away get nothing',
      remedy:
        'Start the machines that are away. With a majority of the nodes, a standby takes over within a minute.',
    };
  switch (kind) {
    case 'mailbox':
      return {
        words: `the mailbox at ${url} does not answer`,
        remedy: 'Start it, or read its log. Without it, people who are away get nothing.',
      };
    case 'standby': {
      const [words, remedy] = STANDBY_FAULTS[fault ?? 'silent'];
      return { words: `${URL_PREFIXES.standby}${url} ${words}`, remedy };
    }
    case 'stun':
      return { words: `the STUN server ${url} does not answer`, remedy };
    case 'relay':
      return { words: `the relay ${url} does not answer`, remedy };
    case 'front-door':
      return {
        words: `the reverse proxy ${url} does not lead to this cluster`,
        remedy:
          'If the nodes there are ready, start it or read its log, and check its name in DNS.',
      };
    case 'certificate':
      return {
        words:
          endMs === undefined
            ? `the certificate of ${url} is for another name`
            : certificateExpiryText(url, endMs),
        remedy:
          'The log of the reverse proxy says why it gets no new certificate. If you provide it yourself, renew its files.',
      };
  }
}

function certificateExpiryText(url: string, endMs: number): string {
  return `the last day of the certificate of ${url} is ${new Date(endMs).toISOString().slice(0, 10)}`;
}
