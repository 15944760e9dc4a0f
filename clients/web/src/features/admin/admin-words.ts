// Puts the cluster's overview into words, for the administrator's page and for the report that can be copied from it.

import type { Overview } from '@rockpool/protocol';
import { fromNode } from '../../platform/language/language.ts';
import { numberInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

type NodeLine = Overview['nodes'][number];

const HOUR_MS = 3_600_000;

export const NODE_TONES = {
  ready: 'good',
  waiting: 'bad',
  away: 'bad',
  silent: 'bad',
} as const satisfies Record<NodeLine['state'], string>;

/**
 * Capitalises the first letter and adds a full stop. The pattern skips a leading U+2066 (left-to-right isolate), which
 * precedes English texts on a right-to-left page.
 */
export function sentence(words: string): string {
  return `${words.replace(/^\u2066?./u, (start) => start.toUpperCase())}.`;
}

export function summaryOf({ findings: [first], unsure }: Overview): string {
  if (first === undefined) return t('allIsWell');
  const finding = fromNode(first.words);
  return sentence(first.tone === 'bad' || unsure ? finding : t('worksBut', { finding }));
}

/** Returns a node's figures as pairs of name and value. */
export function figuresOf(
  { leads, lag = 0, figures, machine }: NodeLine,
  { groups, time }: Overview,
): readonly (readonly [string, string])[] {
  const known = [
    ...(machine === undefined ? [] : [[t('machine'), machine] as const]),
    [t('leads'), t('groupsLed', { leads, groups })] as const,
  ];
  if (figures === undefined) return known;
  return [
    ...known,
    [t('lag'), t('lagEntries', { count: lag })],
    [t('sockets'), numberInWords(figures.sockets)],
    [t('backup'), backupInWords(figures.backupMs, time)],
    [t('version'), figures.version],
  ];
}

function backupInWords(backupMs: number | undefined, nowMs: number): string {
  if (backupMs === undefined) return t('backupOff');
  if (backupMs === 0) return t('backupNoneYet');
  const hours = Math.floor((nowMs - backupMs) / HOUR_MS);
  if (hours < 1) return t('backupRecent');
  return hours < 48
    ? t('hoursAgo', { count: hours })
    : t('daysAgo', { count: Math.floor(hours / 24) });
}

/** The report uses only the overview, so it contains no secret and no id. */
export function reportOf(overview: Overview): string {
  const { time, level, nodes, findings, settings } = overview;
  return [
    t('reportHead', { level, time: new Date(time).toISOString() }),
    ...(findings.length === 0 ? [summaryOf(overview)] : []),
    ...findings.map(({ words, remedy }) => `${sentence(fromNode(words))} ${fromNode(remedy)}`),
    '',
    ...nodes.map((node) => {
      const figures = figuresOf(node, overview).map((figure) => figure.join(': '));
      return [`${t('node', { name: node.name })}: ${t(`state.${node.state}`)}`, ...figures].join(
        '; ',
      );
    }),
    '',
    t('reportLimits', { ...settings }),
  ].join('\n');
}
