// [ADM-6] Decides which alerts this node sends. Nodes agree through their reports and not through Raft, because alerts matter
// most when there is no majority.

import { ADMIN_FINDINGS_MAX, type Overview } from '@rockpool/protocol';
import type { NodeReport, ReportLog } from './node-reports.ts';

const ROUND_MS = 15_000;
/** A problem begins or ends after this many rounds in a row, which take a minute. A restart is shorter. */
export const LASTING_ROUNDS = 5;
/** Discord takes 2,000 characters, and the first line has a host name. The rest follows in the next round. */
const MESSAGE_CHARS_MAX = 1_700;

type AlertState = NonNullable<NodeReport['alerts']>;
type Finding = Overview['findings'][number];

export interface Survey {
  readonly overview: Pick<Overview, 'time' | 'nodes' | 'findings'>;
  /** By node id. */
  readonly others: ReadonlyMap<string, Pick<NodeReport, 'alerts'>>;
}

interface AlertPorts {
  readonly nodeId: string;
  readonly log: ReportLog;
  survey(): Promise<Survey>;
  /** Resolves to the reason of a failure. */
  post(lines: string): Promise<string | undefined>;
}

interface Change {
  readonly finding: Finding;
  readonly isOver: boolean;
}

export class Alerts {
  state: AlertState = { sentMs: 0, open: [], failures: 0 };
  readonly #ports: AlertPorts;
  /** For how many rounds each change has been waiting. */
  #rounds = new Map<string, number>();

  /** By the id of each node that has reported: while it does not, the `sentMs` that both knew. */
  readonly #partedMs = new Map<string, number | undefined>();

  /** The problems that another node may send before the next round. */
  #nearlySent: readonly Finding[] = [];
  /** Those of them after which a node has stopped reporting, so that nobody knows whether they were sent. */
  #perhapsSent: readonly Finding[] = [];

  constructor(ports: AlertPorts) {
    this.#ports = ports;
  }

  /** Returns the function that stops it. */
  start(): () => void {
    let isRunning = false;
    const timer = setInterval(() => {
      if (isRunning) return;
      isRunning = true;
      void this.round()
        .catch((err) => this.#ports.log.warn({ err }, 'the check for alerts failed'))
        .finally(() => {
          isRunning = false;
        });
    }, ROUND_MS).unref();
    return () => clearInterval(timer);
  }

  async round(): Promise<void> {
    const { overview, others } = await this.#ports.survey();
    const { failures } = this.state;
    let isSender = true;
    for (const [id, sentMs] of this.#partedMs) {
      if (others.has(id) || sentMs !== undefined) continue;
      this.#partedMs.set(id, this.state.sentMs);
      this.#perhapsSent = this.#nearlySent;
    }
    for (const [id, { alerts }] of others) {
      if (alerts === undefined) continue;
      this.#adopt(alerts, this.#partedMs.get(id));
      this.#partedMs.set(id, undefined);
      if (alerts.failures === failures ? id < this.#ports.nodeId : alerts.failures < failures)
        isSender = false;
    }
    this.#openWhatHasEnded(overview.findings);
    const changes = changesOf(this.state.open, overview);
    const due = this.#lasting(changes);
    // The sender's rounds may be one ahead.
    const isNear = !isSender && this.#rounds.values().some((it) => it >= LASTING_ROUNDS - 1);
    this.#nearlySent = changes.flatMap(({ finding, isOver }) => (isNear && !isOver ? finding : []));
    if (isSender && due.length > 0) await this.#send(due, overview.time);
  }

  /** A problem that may have been sent gets its all-clear. One that lasts is sent again anyway. */
  #openWhatHasEnded(findings: readonly Finding[]): void {
    const unknown = this.#perhapsSent.filter(notIn(this.state.open));
    const ended = unknown.filter(notIn(findings));
    this.#perhapsSent = unknown.filter(notIn(ended));
    this.state = { ...this.state, open: [...this.state.open, ...ended].slice(-ADMIN_FINDINGS_MAX) };
  }

  /** If both sides of a partition have sent alerts, all of them stay open. */
  #adopt(other: AlertState, partedMs = Infinity): void {
    const { sentMs, open, failures } = this.state;
    if (Math.min(sentMs, other.sentMs) > partedMs) {
      const both = new Map([...open, ...other.open].map((each) => [keyOf(each), each]));
      const merged = [...both.values()].slice(-ADMIN_FINDINGS_MAX);
      this.state = { sentMs: Math.max(sentMs, other.sentMs) + 1, open: merged, failures };
    } else if (other.sentMs > sentMs) this.state = { ...other, failures };
  }

  #lasting(changes: readonly Change[]): readonly Change[] {
    const idOf = ({ finding, isOver }: Change) => `${isOver} ${keyOf(finding)}`;
    const roundsOf = (change: Change) => this.#rounds.get(idOf(change)) ?? 0;
    this.#rounds = new Map(changes.map((change) => [idOf(change), roundsOf(change) + 1]));
    const isDue = changes.some((change) => roundsOf(change) >= LASTING_ROUNDS);
    // The parts of a machine are found dead one after another.
    return isDue ? changes.filter((change) => roundsOf(change) > 1) : [];
  }

  async #send(due: readonly Change[], nowMs: number): Promise<void> {
    const sent = due.filter((_, at) => textOf(due.slice(0, at + 1)).length <= MESSAGE_CHARS_MAX);
    const reason = await this.#ports.post(textOf(sent));
    if (reason !== undefined) {
      // This node may be the one that is cut off, and reach the webhook again sooner than its peers.
      this.#rounds.clear();
      this.state = { ...this.state, failures: this.state.failures + 1 };
      return this.#ports.log.warn({ reason }, 'an alert was not delivered and will be repeated');
    }
    const open = [
      ...this.state.open.filter((each) => !sent.some(({ finding }) => finding === each)),
      ...sent.filter(({ isOver }) => !isOver).map(({ finding }) => ({ ...finding, remedy: '' })),
    ].slice(-ADMIN_FINDINGS_MAX);
    this.state = { sentMs: Math.max(Math.floor(nowMs), this.state.sentMs + 1), open, failures: 0 };
  }
}

function changesOf(
  open: readonly Finding[],
  { findings, nodes }: Survey['overview'],
): readonly Change[] {
  const bad = findings.filter(({ tone }) => tone === 'bad');
  // The findings of a node vanish with it, and "node 2 is away" gives way to "nodes 2 and 3 are away". Neither is good news.
  const lacksNodes = nodes.some(({ state }) => state === 'away' || state === 'silent');
  // Nor is it if "the relay at A" gives way to "the relay at A and B".
  const hasSpread = (one: Finding) =>
    bad.some((other) => wordsOf(one).every((word) => wordsOf(other).includes(word)));
  const over = open
    .filter(notIn(bad))
    .filter((finding) => !hasSpread(finding))
    .filter(({ words }) => !(lacksNodes && /\bnodes? /.test(words)));
  return [
    ...bad.filter(notIn(open)).map((finding) => ({ finding, isOver: false })),
    ...over.map((finding) => ({ finding, isOver: true })),
  ];
}

function notIn(list: readonly Finding[]): (one: Finding) => boolean {
  return (one) => !list.some((other) => keyOf(other) === keyOf(one));
}

/** A problem stays the same while its measured figure changes. */
function keyOf({ words }: Finding): string {
  return words.replace(/[\d.]+ (MB|ms)\b|made .* ago|replaced: \d+/g, '');
}

function wordsOf({ words }: Finding): readonly string[] {
  return words.split(/,? /);
}

function textOf(changes: readonly Change[]): string {
  return changes
    .map(({ finding: { words, remedy }, isOver }) =>
      isOver ? `Resolved: ${words}.` : `Problem: ${words}. ${remedy}`,
    )
    .join('\n');
}
