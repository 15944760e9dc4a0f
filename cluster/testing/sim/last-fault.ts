// The last fault before the cluster is healed, chosen to make recovery difficult. A leader is isolated while
// it still accepts proposals, so that its log becomes the longest. When the links heal, its successor, or the
// nodes that were about to vote for the successor, stay down.

import type { Clients } from './clients.ts';
import type { NemesisDeps } from './nemesis.ts';
import type { SimProcess } from './process.ts';

const PROPOSALS = 12;
const PROPOSE_EVERY_MS = 30;
const HAND_OVER_TIMES = 8;

export class LastFault {
  readonly #former: SimProcess;
  readonly #deps: NemesisDeps;
  readonly #spares: 'successor' | 'voters';
  /**
   * The minimum term of the successor. An isolated node that is more than one term behind gets no answer even
   * to a pre-vote.
   */
  readonly #termMin: number;
  #isOver = false;

  /** Isolates the leader. */
  constructor(former: SimProcess, deps: NemesisDeps, clients: Clients) {
    this.#former = former;
    this.#deps = deps;
    this.#spares = deps.random.chance(0.4) ? 'successor' : 'voters';
    const { network, processes, queue, swarm } = deps;
    this.#termMin = (former.status?.term ?? 0) + deps.random.between(1, 2);
    const handOverEveryMs = (swarm.tickMs * swarm.electionTicks) / 2;
    for (let at = 1; at <= HAND_OVER_TIMES; at += 1) {
      queue.after(at * handOverEveryMs, () => this.#handOver());
    }
    for (const { id } of processes) {
      if (id === former.id) continue;
      network.cut(former.id, id);
      network.cut(id, former.id);
    }
    for (let at = 1; at <= PROPOSALS; at += 1) {
      queue.after(at * PROPOSE_EVERY_MS, () => clients.propose(former));
    }
  }

  /** Whether it is time to end the faults. */
  get isDue(): boolean {
    return this.#candidateSuccessor !== undefined;
  }

  /** The nodes that should stay down. */
  get victims(): readonly SimProcess[] {
    this.#isOver = true;
    const candidateSuccessor = this.#candidateSuccessor;
    if (candidateSuccessor === undefined) return [];
    if (this.#spares === 'successor') return [candidateSuccessor];
    return this.#deps.processes.filter(
      (other) => other !== candidateSuccessor && other !== this.#former,
    );
  }

  /** The successor of the former leader, or the node that campaigns to become it. */
  get #candidateSuccessor(): SimProcess | undefined {
    return this.#deps.processes.find((process) => {
      const { status } = process;
      if (process === this.#former || status === undefined) return false;
      if (status.term < this.#termMin) return false;
      if (this.#spares === 'voters') return status.role === 'candidate';
      // Another node has already committed the entries with which it began its term.
      return status.role === 'leader' && status.commit === status.lastIndex;
    });
  }

  /** The successor transfers its leadership until the term is high enough. */
  #handOver(): void {
    const { processes, random } = this.#deps;
    const leader = processes.find((process) => {
      return process !== this.#former && process.status?.role === 'leader';
    });
    if (this.#isOver || leader === undefined || (leader.raft?.term ?? 0) >= this.#termMin) return;
    const others = processes.filter((other) => other !== leader && other !== this.#former);
    if (others.length > 0) leader.transfer(random.pick(others).id);
  }
}
