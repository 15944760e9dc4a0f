// Section C: mistakes that cause stale reads.

import type { ClusterMutant } from './mutant.ts';

export const READS: readonly ClusterMutant[] = [
  {
    id: 'C1',
    mistake: 'a leader answers reads without checking that it still leads',
    reportedIn: 'tikv#964, jraft PR#34',
    file: 'cluster/src/core/rules.ts',
    edits: [['answeredRound >= readRound', 'answeredRound + readRound >= 0']],
  },
  {
    id: 'C2a',
    mistake: 'a heartbeat round from before a read confirms the read',
    reportedIn: 'etcd#20418, etcd-io/raft PR#397',
    file: 'cluster/src/core/rules.ts',
    edits: [['answeredRound >= readRound', 'answeredRound > 0 && readRound > 0']],
  },
  {
    id: 'C2b',
    mistake: 'the answer to a read from before a restart confirms a new read',
    reportedIn: 'etcd#20418',
    file: 'cluster/src/core/reading.ts',
    edits: [['if (boot === state.config.boot) state.reads', 'if (boot > 0) state.reads']],
  },
  {
    id: 'C3',
    mistake: 'a leader answers reads before it has committed an entry of its term',
    reportedIn: 'redisraft PR#22, yugabyte#16',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'mayRead(commitTerm: number, leaderTerm: number): boolean {\n  return commitTerm === leaderTerm;',
        'mayRead(): boolean {\n  return true;',
      ],
    ],
  },
  {
    id: 'C4',
    mistake: 'a leader answers reads during a transfer, although its successor may already lead',
    reportedIn: 'tikv#9208, tikv PR#4688',
    file: 'cluster/src/core/reading.ts',
    edits: [
      [
        'confirmsRead(answered, round)',
        'role.transfer?.isSent === true || confirmsRead(answered, round)',
      ],
    ],
  },
  {
    id: 'C5',
    mistake: 'a single follower confirms a read',
    reportedIn: 'openraft d60f1e85',
    file: 'cluster/src/core/reading.ts',
    edits: [
      [
        'const answered = answeredRound(state, role, ({ ackedRound }) => ackedRound);',
        'const answered = Math.max(...Array.from(role.followers.values(), (each) => each.ackedRound));',
      ],
    ],
  },
  {
    id: 'C6',
    mistake: 'a read is answered before its index is applied',
    reportedIn: 'dqlite#258',
    file: 'cluster/src/core/own-reads.ts',
    edits: [
      [
        'this.#confirmed.filter(({ index }) => index <= applied);\n    this.#confirmed = this.#confirmed.filter(({ index }) => index > applied);',
        'applied < 0 ? [] : this.#confirmed;\n    this.#confirmed = [];',
      ],
    ],
  },
];
