// Section B: mistakes in elections.

import type { ClusterMutant } from './mutant.ts';

export const VOTES: readonly ClusterMutant[] = [
  {
    id: 'B1',
    mistake: 'a message of a lower term is not answered',
    reportedIn: 'etcd#8243, canonical/raft#279',
    file: 'cluster/src/core/raft.ts',
    edits: [['answerLowerTerm(state, message);\n      return;', 'return;']],
  },
  {
    id: 'B3',
    mistake: "a refused pre-vote does not raise the candidate's term",
    reportedIn: 'openraft#1796',
    file: 'cluster/src/core/raft.ts',
    edits: [
      [
        "if (!message.granted) state.becomeFollower(message.term, undefined, 'higherTerm');",
        'if (!message.granted) return false;',
      ],
    ],
  },
  {
    id: 'B4',
    mistake: 'a candidate still follows its old leader',
    reportedIn: 'etcd PR#8334, raft-rs PR#84',
    file: 'cluster/src/core/candidate.ts',
    edits: [
      [
        "state.setRole(role, 'electionTimeout');\n  state.setLeader(undefined);",
        "state.setRole(role, 'electionTimeout');",
      ],
    ],
  },
  {
    id: 'B5',
    mistake: 'a leader without answers from a quorum does not step down',
    reportedIn: 'openraft#2080',
    file: 'cluster/src/core/leader.ts',
    edits: [
      ['if (!isHeardByQuorum(state, role)) {', 'if (isHeardByQuorum(state, role) === undefined) {'],
    ],
  },
  {
    id: 'B6',
    mistake: 'voters answer candidates although they hear a leader',
    reportedIn: 'hashicorp/raft#524, logcabin#56, canonical/raft PR#137',
    file: 'cluster/src/core/state.ts',
    edits: [
      [
        'return this.leader !== undefined && this.electionElapsed < this.config.electionTicks;',
        'return this.leader !== undefined && this.electionElapsed < 0;',
      ],
    ],
  },
  {
    id: 'B7',
    mistake: 'a node campaigns at its start without waiting for the election timeout',
    reportedIn: 'etcd#9333',
    file: 'cluster/src/core/state.ts',
    edits: [
      [
        'electionElapsed = 0;\n  electionTimeoutTicks',
        'electionElapsed = 1_000;\n  electionTimeoutTicks',
      ],
    ],
  },
  {
    id: 'B8',
    mistake: 'a heartbeat of a lower term keeps a node from campaigning',
    reportedIn: 'butane PR#32, nebula PR#2419',
    file: 'cluster/src/core/raft.ts',
    edits: [
      [
        "state.send({ kind: 'heartbeatReply', to, round: message.round });",
        "state.send({ kind: 'heartbeatReply', to, round: message.round });\n      state.electionElapsed = 0;",
      ],
    ],
  },
  {
    id: 'B9',
    mistake: 'a candidate does not count its own vote',
    reportedIn: 'openraft 86e2ccd0',
    file: 'cluster/src/core/candidate.ts',
    edits: [
      ['if (state.durability.isVoteDurable(term, self)) countVote', 'if (term < 0) countVote'],
    ],
  },
  {
    id: 'B10a',
    mistake: 'the vote is not stored',
    reportedIn: 'camunda#1068',
    file: 'cluster/src/core/durability.ts',
    edits: [
      [
        'hardState: hasNewVote || commit !== handed.commit ? hardState : undefined',
        'hardState: hasNewVote ? { ...hardState, vote: undefined } : undefined',
      ],
    ],
  },
  {
    id: 'B10b',
    mistake: 'a vote is sent before it is stored',
    reportedIn: 'camunda#1068',
    file: 'cluster/src/core/voting.ts',
    edits: [["state.sendOnceDurable({ kind: 'voteReply'", "state.send({ kind: 'voteReply'"]],
  },
  {
    id: 'B10c',
    mistake: 'a voter grants every request',
    reportedIn: 'camunda#1068',
    file: 'cluster/src/core/rules.ts',
    edits: [['return vote === undefined || vote === candidate;', 'return true;']],
  },
  {
    id: 'B11',
    mistake: 'after a start a node waits far too long before it campaigns',
    reportedIn: 'openraft 228077a6',
    file: 'cluster/src/core/state.ts',
    edits: [
      [
        'config.seed);\n    this.electionTimeoutTicks = this.#timeouts.draw();',
        'config.seed);\n    this.electionTimeoutTicks = this.#timeouts.draw() * 1_000;',
      ],
    ],
  },
  {
    id: 'B12',
    mistake: 'all nodes have the same election timeout, and no candidate yields in a tie',
    reportedIn: 'thesis 3.4',
    file: 'cluster/src/core/election-timeout.ts',
    edits: [
      [
        'return this.#electionTicks + (this.#advance() % this.#electionTicks);',
        'return this.#electionTicks + (this.#advance() % 1);',
      ],
      [
        'if (isTie && from > state.config.self)',
        "if (isTie && from < '')",
        'cluster/src/core/voting.ts',
      ],
    ],
    test: 'cluster/test/core/election.test.ts',
  },
  {
    id: 'B13',
    mistake: 'a node campaigns without a pre-vote',
    reportedIn: 'thesis 9.6, cockroach#18151',
    file: 'cluster/src/core/follower.ts',
    edits: [
      [
        'if (!state.isDiskStalled()) campaign(state);',
        'if (!state.isDiskStalled()) campaignAtOnce(state);',
      ],
    ],
    test: 'cluster/test/core/election.test.ts',
  },
];
