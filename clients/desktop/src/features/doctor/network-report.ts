// `rockpool doctor --network`: tests the network and the connections of this device.

import { type CommandContext, UsageError } from '@rockpool/cli';
import {
  type ConnectionReport,
  connectionReport,
  type Finding,
  figuresInWords,
  type PeerFinding,
  type Tone,
  withoutWording,
} from '@rockpool/client-core';
import { type AgentOptions, EXIT, withAgent } from '../../cli/with-agent.ts';
import { measureNetwork } from '../../platform/adapters/network.ts';
import { parseStunUrl } from '../../platform/adapters/stun-url.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { DOCTOR } from './requests.ts';

const SERVERS_MAX = 16;

export async function doctorNetwork(
  context: CommandContext,
  options: AgentOptions & { readonly stun?: string | undefined },
): Promise<number> {
  const { terminal } = context;
  let shown: ConnectionReport | undefined;
  const show = (report: ConnectionReport) => {
    shown = report;
    terminal.out(
      options.json === true
        ? jsonLine({ event: 'network', ...withoutWording(report) })
        : reportInWords(report),
    );
  };
  const { stun } = options;
  const code =
    stun === undefined
      ? await withAgent(context, options, async ({ agent }) => {
          show(await agent.request(DOCTOR.check, {}));
        })
      : await withoutAgent(stun, show);
  return code === EXIT.done && shown?.tone === 'bad' ? EXIT.failed : code;
}

async function withoutAgent(
  list: string,
  show: (report: ConnectionReport) => void,
): Promise<number> {
  const urls = list.split(',').map((url) => url.trim());
  const wrong = urls.find((url) => parseStunUrl(url) === undefined);
  if (wrong !== undefined) throw new UsageError(`"${wrong}" is not stun:HOST:PORT`);
  if (urls.length > SERVERS_MAX)
    throw new UsageError(`--stun takes at most ${SERVERS_MAX} servers`);
  const network = await measureNetwork(urls);
  show(connectionReport({ network, peers: [], serverOnline: true, relay: 'membersOnly' }));
  return EXIT.done;
}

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

/** Each finding starts with a word for its rating, so the text needs no colours. */
function reportInWords(report: ConnectionReport): string {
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
