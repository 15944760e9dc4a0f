// The overview in words, for the page and for the report that people pass on.

import type { Overview } from '@rockpool/protocol';
import { countInWords } from '../../ui/words.ts';

type NodeLine = Overview['nodes'][number];

const HOUR_MS = 3_600_000;

export const NODE_STATES = {
  ready: { tone: 'good', words: 'Ready' },
  waiting: { tone: 'bad', words: 'Not ready' },
  away: { tone: 'bad', words: 'Away' },
  silent: { tone: 'bad', words: 'Does not answer' },
  older: { tone: 'fair', words: 'Older version' },
} as const satisfies Record<NodeLine['state'], object>;

export function sentence(words: string): string {
  return `${words.charAt(0).toUpperCase()}${words.slice(1)}.`;
}

export function summaryOf({ findings: [first] }: Overview): string {
  if (first === undefined) return 'All is well.';
  return sentence(first.tone === 'bad' ? first.words : `everything works, but ${first.words}`);
}

/** [name, value] */
export function figuresOf(
  { leads, lag = 0, figures, machine }: NodeLine,
  { groups, time }: Overview,
): readonly (readonly [string, string])[] {
  const known = [
    ...(machine === undefined ? [] : [['Machine', machine] as const]),
    ['Leads', `${leads} of ${groups} groups`] as const,
  ];
  if (figures === undefined) return known;
  return [
    ...known,
    ['Lag', lag === 0 ? 'none' : countInWords(lag, 'entry', 'entries')],
    ['Sockets', figures.sockets.toLocaleString('en')],
    ['Backup', backupInWords(figures.backupMs, time)],
    ['Version', figures.version],
  ];
}

function backupInWords(backupMs: number | undefined, nowMs: number): string {
  if (backupMs === undefined) return 'makes none';
  if (backupMs === 0) return 'none yet';
  const hours = Math.floor((nowMs - backupMs) / HOUR_MS);
  if (hours < 1) return 'in the last hour';
  return hours < 48 ? `${hours} h ago` : `${Math.floor(hours / 24)} days ago`;
}

/** Made of the overview alone, which has no secret and no id. */
export function reportOf(overview: Overview): string {
  const { time, level, nodes, findings, settings } = overview;
  return [
    `Rockpool at level ${level}, ${new Date(time).toISOString()}`,
    ...(findings.length === 0 ? [summaryOf(overview)] : []),
    ...findings.map(({ words, remedy }) => `${sentence(words)} ${remedy}`),
    '',
    ...nodes.map((node) => {
      const figures = figuresOf(node, overview).map((figure) => figure.join(': '));
      return [`Node ${node.name}: ${NODE_STATES[node.state].words}`, ...figures].join('; ');
    }),
    '',
    `New accounts: ${settings.register}; each has at most ${settings.devices} devices and ${settings.pools} pools`,
  ].join('\n');
}
