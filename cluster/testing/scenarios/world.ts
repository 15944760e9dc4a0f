// The nodes of a scenario and the messages between them. A message stays on its link until a command delivers
// or drops it. After every step there must be at most one leader per term and one committed history.

import type { Entry, NodeId } from '../../src/core/entry.ts';
import type { RaftLimits } from '../../src/core/types.ts';
import { chainChecksum } from '../sim/chain-checksum.ts';
import { firstState } from '../sim/disk.ts';
import { GROUP } from './forged.ts';
import { messageText } from './notation.ts';
import {
  type InFlightMessage,
  type NodeDeps,
  type NodeSettings,
  ScenarioNode,
} from './scenario-node.ts';

export const NODES_MAX = 9;
const DELIVERIES_MAX = 20_000;
const TRACE_LINES_MAX = 2_000;

const MIB = 1024 * 1024;

export const LIMITS: RaftLimits = {
  appendBytesMax: MIB,
  inflightAppendsMax: 64,
  inflightBytesMax: MIB,
  uncommittedBytesMax: MIB,
  applyBytesMax: MIB,
  logEntriesKept: 1_000_000,
  logBytesKept: 1024 * MIB,
  logBytesMax: 1024 * MIB,
  readsMax: 64,
};

export interface WorldOptions {
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly limits: RaftLimits;
}

export class World {
  readonly nodes = new Map<NodeId, ScenarioNode>();
  readonly electionTicks: number;
  readonly #cuts = new Set<string>();
  readonly #leaders = new Map<number, NodeId>();
  readonly #history = new Map<number, number>();
  readonly #settings: NodeSettings;
  readonly #deps: NodeDeps;
  #inFlight: InFlightMessage[] = [];
  #trace: string[] = [];
  #isQuiet = false;

  constructor(count: number, { electionTicks, heartbeatTicks, limits }: WorldOptions) {
    this.electionTicks = electionTicks;
    const voters = Array.from({ length: count }, (_, at) => String(at + 1));
    const first = firstState(voters);
    this.#settings = { first, electionTicks, heartbeatTicks, limits, chainChecksum, group: GROUP };
    this.#deps = {
      note: (line: string, weight: 'outcome' | 'detail') => this.note(line, weight),
      send: (sent: InFlightMessage) => this.send(sent),
      applied: (node: NodeId, entry: Entry) => this.#applied(node, entry),
      elected: (node: NodeId, term: number) => this.#elected(node, term),
    };
    for (const id of voters) {
      this.nodes.set(id, new ScenarioNode(id, this.#settings, this.#deps));
    }
    for (const node of this.nodes.values()) node.start();
  }

  /** A node with an empty disk and no configuration. */
  addNewcomer(id: NodeId): ScenarioNode {
    const settings = { ...this.#settings, first: firstState([]) };
    const node = new ScenarioNode(id, settings, this.#deps);
    this.nodes.set(id, node);
    node.start();
    return node;
  }

  get inFlight(): readonly InFlightMessage[] {
    return this.#inFlight;
  }

  note(line: string, weight: 'outcome' | 'detail' = 'outcome'): void {
    if (this.#isQuiet && weight === 'detail') return;
    if (this.#trace.length >= TRACE_LINES_MAX)
      throw new Error('the trace of one command is too long');
    this.#trace.push(line);
  }

  takeTrace(): readonly string[] {
    const trace = this.#trace;
    this.#trace = [];
    return trace;
  }

  /** While `run` runs, the trace contains only outcomes: roles, applied entries, and results of reads. */
  quietly(run: () => void): void {
    this.#isQuiet = true;
    run();
    this.#isQuiet = false;
  }

  send(sent: InFlightMessage): void {
    const { message } = sent;
    const { from, to } = message;
    const isLost = this.#cuts.has(linkOf(from, to));
    const end = isLost ? ' (lost)' : '';
    this.note(`${from} -> ${to} ${messageText(message)}${end}`, 'detail');
    if (!isLost) this.#inFlight.push(sent);
  }

  /** Messages on a link, oldest first; `*` stands for every node. */
  waiting(from: string, to: string): readonly InFlightMessage[] {
    return this.#inFlight.filter(
      ({ message }) => (from === '*' || message.from === from) && (to === '*' || message.to === to),
    );
  }

  deliver(sent: InFlightMessage): void {
    this.drop(sent);
    const { from, to, kind } = sent.message;
    this.note(`${to} <- ${from} ${kind}`, 'detail');
    this.nodes.get(to)?.receive(sent);
  }

  drop(sent: InFlightMessage): void {
    const at = this.#inFlight.indexOf(sent);
    if (at !== -1) this.#inFlight.splice(at, 1);
  }

  duplicate(sent: InFlightMessage): void {
    this.#inFlight.push({ ...sent });
  }

  /** Delivers messages until none are left. */
  stabilize(): void {
    for (let deliveries = 0; ; deliveries += 1) {
      const [oldest] = this.#inFlight;
      if (oldest === undefined) return;
      if (deliveries > DELIVERIES_MAX) throw new Error('messages are sent in an endless loop');
      this.deliver(oldest);
    }
  }

  cut(from: NodeId, to: NodeId): void {
    this.#cuts.add(linkOf(from, to));
    for (const sent of this.waiting(from, to)) this.drop(sent);
  }

  heal(): void {
    this.#cuts.clear();
  }

  #elected(node: NodeId, term: number): void {
    const before = this.#leaders.get(term);
    if (before !== undefined && before !== node) {
      throw new Error(`${before} and ${node} both lead in term ${term}`);
    }
    this.#leaders.set(term, node);
  }

  #applied(node: NodeId, { index, checksum }: Entry): void {
    const before = this.#history.get(index);
    if (before !== undefined && before !== checksum) {
      throw new Error(
        `${node} applies an entry ${index} that differs from the one applied on another node`,
      );
    }
    this.#history.set(index, checksum);
  }
}

function linkOf(from: NodeId, to: NodeId): string {
  return `${from}>${to}`;
}
