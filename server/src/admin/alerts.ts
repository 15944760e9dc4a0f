// [ADM-6] Decides which alerts this node posts to the operator's webhook. Nodes agree on one sender through their
// status reports and not through Raft, because alerts matter most when there is no majority.

import { ADMIN_FINDINGS_MAX, type Overview } from '@rockpool/protocol';
import type { NodeReport, ReportLog } from './node-reports.ts';

const ROUND_MS = 15_000;
/**
 * A problem is reported as begun or resolved only after this many consecutive rounds, which take a minute. A node's
 * restart takes less time, and so causes no alert.
 */
export const ROUNDS_UNTIL_DUE = 5;
/**
 * Discord accepts 2,000 characters, and the first line needs space for a host name. Lines that do not fit are sent in
 * the next round.
 */
const MESSAGE_CHARS_MAX = 1_700;

type AlertState = NonNullable<NodeReport['alerts']>;
type Finding = Overview['findings'][number];

export interface Survey {
  readonly overview: Pick<Overview, 'time' | 'nodes' | 'findings'>;
  /** The map's keys are node ids. */
  readonly others: ReadonlyMap<string, Pick<NodeReport, 'alerts'>>;
}

interface AlertPorts {
  readonly nodeId: string;
  readonly log: ReportLog;
  survey(): Promise<Survey>;
  /** Resolves to the reason if posting failed, and to undefined on success. */
  post(lines: string): Promise<string | undefined>;
}

interface Change {
  readonly finding: Finding;
  readonly isOver: boolean;
}

export class Alerts {
  state: AlertState = { sentMs: 0, open: [], failures: 0 };
  readonly #ports: AlertPorts;
  /** For each problem that began or ended and has no alert yet, counts the consecutive rounds in which it was seen. */
  #rounds = new Map<string, number>();

  /**
   * Maps the id of each node that has stopped reporting to this node's `state.sentMs` at that moment, to detect later
   * that both sides of a partition have sent alerts. The value is undefined while a node reports.
   */
  readonly #sentMsAtDisconnect = new Map<string, number | undefined>();

  /** The problems that are almost due, for which the sending node may post an alert before this node's next round. */
  #nearlySent: readonly Finding[] = [];
  /** The problems that were nearly due when another node stopped reporting, so that nobody knows whether that node sent them. */
  #perhapsSent: readonly Finding[] = [];

  constructor(ports: AlertPorts) {
    this.#ports = ports;
  }

  /** Returns a function that stops the periodic rounds. */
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
    for (const [id, sentMs] of this.#sentMsAtDisconnect) {
      if (others.has(id) || sentMs !== undefined) continue;
      this.#sentMsAtDisconnect.set(id, this.state.sentMs);
      this.#perhapsSent = this.#nearlySent;
    }
    for (const [id, { alerts }] of others) {
      if (alerts === undefined) continue;
      this.#mergePeerState(alerts, this.#sentMsAtDisconnect.get(id));
      this.#sentMsAtDisconnect.set(id, undefined);
      if (alerts.failures === failures ? id < this.#ports.nodeId : alerts.failures < failures)
        isSender = false;
    }
    this.#openEndedProblems(overview.findings);
    const changes = changesOf(this.state.open, overview);
    const due = this.#dueChanges(changes);
    // The node that sends the alerts may be one round ahead of this node.
    const isNear = !isSender && this.#rounds.values().some((it) => it >= ROUNDS_UNTIL_DUE - 1);
    this.#nearlySent = changes.flatMap(({ finding, isOver }) => (isNear && !isOver ? finding : []));
    if (isSender && due.length > 0) await this.#send(due, overview.time);
  }

  /**
   * A node that stopped reporting may have sent an alert for a problem that has since ended. Adds such problems to
   * `state.open`, so that they get a "Resolved" alert. A problem that persists is sent again anyway.
   */
  #openEndedProblems(findings: readonly Finding[]): void {
    const unknown = this.#perhapsSent.filter(notIn(this.state.open));
    const ended = unknown.filter(notIn(findings));
    this.#perhapsSent = unknown.filter(notIn(ended));
    this.state = { ...this.state, open: [...this.state.open, ...ended].slice(-ADMIN_FINDINGS_MAX) };
  }

  /**
   * Copies another node's list of unresolved alerts if that list is newer. If both nodes have sent alerts during a
   * partition, their lists are merged.
   */
  #mergePeerState(other: AlertState, partedMs = Infinity): void {
    const { sentMs, open, failures } = this.state;
    if (Math.min(sentMs, other.sentMs) > partedMs) {
      const both = new Map([...open, ...other.open].map((each) => [keyOf(each), each]));
      const merged = [...both.values()].slice(-ADMIN_FINDINGS_MAX);
      this.state = { sentMs: Math.max(sentMs, other.sentMs) + 1, open: merged, failures };
    } else if (other.sentMs > sentMs) this.state = { ...other, failures };
  }

  #dueChanges(changes: readonly Change[]): readonly Change[] {
    const idOf = ({ finding, isOver }: Change) => `${isOver} ${keyOf(finding)}`;
    const roundsOf = (change: Change) => this.#rounds.get(idOf(change)) ?? 0;
    this.#rounds = new Map(changes.map((change) => [idOf(change), roundsOf(change) + 1]));
    const isDue = changes.some((change) => roundsOf(change) >= ROUNDS_UNTIL_DUE);
    // The services of a failed machine are found dead one after another, so changes that are not yet due are sent in
    // the same alert.
    return isDue ? changes.filter((change) => roundsOf(change) > 1) : [];
  }

  async #send(due: readonly Change[], nowMs: number): Promise<void> {
    const sent = due.filter((_, at) => textOf(due.slice(0, at + 1)).length <= MESSAGE_CHARS_MAX);
    const reason = await this.#ports.post(textOf(sent));
    if (reason !== undefined) {
      // This node may itself be cut off, and may reach the webhook again before it reaches its peers. Restarting the
      // count of rounds keeps it from reporting those peers as down in that moment.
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
  // While a node is missing, no problem about nodes counts as resolved: the missing node cannot report its own
  // problems, and "node 2 is away" may only have become "nodes 2 and 3 are away".
  const lacksNodes = nodes.some(({ state }) => state === 'away' || state === 'silent');
  // A finding that has spread is not resolved, as when "the relay at A" becomes "the relay at A and B".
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

/** The key omits measured figures, so that a problem keeps its identity while its figures change. */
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
