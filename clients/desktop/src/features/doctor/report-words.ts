// Prints a connection report as text. Each finding starts with a word for its rating, so it does not need colours.

import {
  type ConnectionReport,
  type Finding,
  figuresInWords,
  type PeerFinding,
  type Tone,
} from '@rockpool/client-core';
import { plainLine } from '../../platform/plain-text.ts';

const TONE_LABELS: Readonly<Record<Tone, string>> = {
  good: 'good',
  fair: 'limits',
  bad: 'problem',
  unknown: 'unknown',
};
const LABEL_COLUMNS = 9;
const DEVICE_KINDS: Readonly<Record<PeerFinding['kind'], string>> = {
  browser: 'browser',
  desktop: 'computer',
  phone: 'phone',
  anchor: 'always-on device',
};

export function reportInWords(report: ConnectionReport): string {
  const { tone, summary, findings, peers, servers } = report;
  return [
    labelled(tone, summary),
    '',
    'Your network',
    ...findings.flatMap(findingLines),
    '',
    'Other devices',
    ...(peers.length === 0
      ? [indented('No other device is online now.')]
      : peers.flatMap(peerLines)),
    '',
    'Address servers',
    ...(servers.length === 0 ? [indented('No address server is known.')] : servers.map(serverLine)),
  ].join('\n');
}

function findingLines({ tone, title, words, help }: Finding): readonly string[] {
  return [
    labelled(tone, title),
    ...[words, help].flatMap((text) => (text ? [indented(text)] : [])),
  ];
}

function peerLines(peer: PeerFinding): readonly string[] {
  const { tone, person, kind, words, help, pair } = peer;
  const figures = [words, figuresInWords(peer), pair ?? ''].filter((text) => text !== '');
  return [
    labelled(tone, plainLine(`${person.name}, ${DEVICE_KINDS[kind]}`)),
    indented(plainLine(figures.join(' · '))),
    ...(help === undefined ? [] : [indented(help)]),
  ];
}

function serverLine({ url, answered, roundTripMs }: ConnectionReport['servers'][number]): string {
  const words = answered ? `${roundTripMs ?? '?'} ms` : 'no answer';
  return labelled(answered ? 'good' : 'bad', plainLine(`${url}  ${words}`));
}

function labelled(tone: Tone, text: string): string {
  return TONE_LABELS[tone].padEnd(LABEL_COLUMNS) + text;
}

function indented(text: string): string {
  return ' '.repeat(LABEL_COLUMNS) + text;
}
