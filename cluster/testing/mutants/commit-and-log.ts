// Section A: mistakes in commits and in the log.

import type { ClusterMutant } from './mutant.ts';

export const COMMIT_AND_LOG: readonly ClusterMutant[] = [
  {
    id: 'A1',
    mistake: 'entries of earlier terms are committed by counting replicas',
    reportedIn: 'logcabin#44, canonical/raft#220, redisraft PR#22',
    file: 'cluster/src/core/rules.ts',
    edits: [['return entryTerm === leaderTerm;', 'return true;']],
  },
  {
    id: 'A2',
    mistake: 'a follower commits entries after the end of the append',
    reportedIn: 'copycat#265, scylladb#9965',
    file: 'cluster/src/core/follower.ts',
    edits: [
      ['followerCommit(message.commit, covered)', 'followerCommit(message.commit, log.lastIndex)'],
      // Our leader looks for the agreement from the end of the log. This edit makes the first accepted append
      // reach the conflict.
      [
        'new Progress(log.lastIndex + 1, config.limits)',
        'new Progress(Math.max(log.firstIndex, state.commit + 1), config.limits)',
        'cluster/src/core/leader.ts',
      ],
    ],
  },
  {
    id: 'A3',
    mistake: 'a short or late duplicate append truncates the entries after it',
    reportedIn: 'openraft 9540c904, nats PR#7209',
    file: 'cluster/src/core/rules.ts',
    edits: [['if (term !== entry.term) return entry.index;', 'return entry.index;']],
  },
  {
    id: 'A4',
    mistake: 'conflicting entries are not truncated',
    reportedIn: 'mofa PR#1151',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'if (term !== entry.term) return entry.index;',
        'if (term !== entry.term) return undefined;',
      ],
    ],
  },
  {
    id: 'A5',
    mistake: 'compacted entries are treated as a conflict, and the log is dropped',
    reportedIn: 'openraft#511',
    file: 'cluster/src/core/follower.ts',
    edits: [
      [
        'if (previousIndex < state.commit) {',
        `if (previousIndex < log.firstIndex - 1 && log.length > 0) {
          log.truncateFrom(log.firstIndex);
          state.durability.truncatedFrom(log.firstIndex);
        }
        if (previousIndex < state.commit) {`,
      ],
    ],
  },
  {
    id: 'A6a',
    mistake: 'match indexes are counted without being sorted',
    reportedIn: 'openraft#1802',
    file: 'cluster/src/core/quorum.ts',
    edits: [['[...matchIndexes].sort((a, b) => b - a)', '[...matchIndexes]']],
  },
  {
    id: 'A6b',
    mistake: 'half of the voters are a quorum',
    reportedIn: 'openraft d60f1e85',
    file: 'cluster/src/core/rules.ts',
    edits: [['Math.floor(voters / 2) + 1', 'Math.max(1, Math.floor(voters / 2))']],
  },
  {
    id: 'A6c',
    mistake: 'all voters are needed for a quorum',
    reportedIn: 'the opposite of openraft d60f1e85',
    file: 'cluster/src/core/rules.ts',
    edits: [['Math.floor(voters / 2) + 1', 'voters']],
  },
  {
    id: 'A8a',
    mistake: 'a log counts as less up-to-date if it is shorter, even if its last term is higher',
    reportedIn: 'openraft a48a3282',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'candidate.term > own.term || (candidate.term === own.term && candidate.index >= own.index)',
        'candidate.term >= own.term && candidate.index >= own.index',
      ],
    ],
  },
  {
    id: 'A8b',
    mistake: 'logs are compared by length alone',
    reportedIn: 'liferaft 3348db4',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'candidate.term > own.term || (candidate.term === own.term && candidate.index >= own.index)',
        'candidate.index >= own.index',
      ],
    ],
  },
  {
    id: 'A8c',
    mistake: 'voters accept a candidate with any log',
    reportedIn: 'an extreme form of liferaft 3348db4',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'candidate.term > own.term || (candidate.term === own.term && candidate.index >= own.index)',
        'candidate.index + own.index >= 0',
      ],
    ],
  },
  {
    id: 'A9',
    mistake: 'a new leader resets its commit index',
    reportedIn: 'microsoft/CCF#5674',
    file: 'cluster/src/core/leader.ts',
    edits: [
      [
        "state.setRole(role, 'electionWon');",
        "state.setRole(role, 'electionWon');\n  state.commit = state.applied;",
      ],
    ],
  },
  {
    id: 'A10',
    mistake: 'an acknowledgement of an earlier term counts in the current term',
    reportedIn: 'akka-entity-replication#152',
    file: 'cluster/src/core/raft.ts',
    edits: [
      [
        'if (message.term < state.term) {',
        "if (message.term < state.term && message.kind !== 'appendAccepted') {",
      ],
    ],
  },
  {
    id: 'A11a',
    mistake: "a late rejection lowers a follower's next index below its match index",
    reportedIn: 'etcd-io/raft PR#149, openraft#584',
    file: 'cluster/src/core/progress.ts',
    edits: [
      [
        'loop at network speed.\n    if (rejectedIndex <= this.#matchIndex) return false;',
        'loop at network speed.',
      ],
      ['this.#nextIndex = Math.max(next, this.#matchIndex + 1);', 'this.#nextIndex = next;'],
    ],
    test: 'cluster/test/core/replication.test.ts',
  },
  {
    id: 'A11b',
    mistake: "a late acknowledgement lowers a follower's match index",
    reportedIn: 'openraft#1500',
    file: 'cluster/src/core/progress.ts',
    edits: [['if (matchIndex < this.#matchIndex) return;', '']],
    test: 'cluster/test/core/replication.test.ts',
  },
  {
    id: 'A12',
    mistake: 'the term falls when a log is truncated',
    reportedIn: 'nats PR#5975, nats PR#5689',
    file: 'cluster/src/core/follower.ts',
    edits: [
      [
        'state.durability.truncatedFrom(conflict);',
        'state.durability.truncatedFrom(conflict);\n      state.term = log.last.term;',
      ],
    ],
  },
  {
    id: 'A13',
    mistake: 'a new term is sent to others before it is stored',
    reportedIn: 'nats PR#5957',
    file: 'cluster/src/core/candidate.ts',
    edits: [["state.sendOnceDurable({ kind: 'voteRequest'", "state.send({ kind: 'voteRequest'"]],
  },
];
