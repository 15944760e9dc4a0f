// Section E, and A7: mistakes in membership changes and in who counts for a quorum.

import type { ClusterMutant } from './mutant.ts';

export const WHO_COUNTS: readonly ClusterMutant[] = [
  {
    id: 'A7a',
    mistake: 'learners count in quorums',
    reportedIn: 'camunda#57387, octo-im PR#43',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'outgoing.length === 0 ? [voters] : [voters, outgoing]',
        'outgoing.length === 0 ? [[...voters, ...configuration.learners]] : [voters, outgoing]',
      ],
    ],
  },
  {
    id: 'A7b',
    mistake: 'in a joint configuration only the new voters decide',
    reportedIn: 'openraft d882e743, openraft a10d9906',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'outgoing.length === 0 ? [voters] : [voters, outgoing]',
        'outgoing.length < 0 ? [] : [voters]',
      ],
    ],
  },
];

export const MEMBERSHIP: readonly ClusterMutant[] = [
  {
    id: 'E1',
    mistake: 'a leader changes voters before it has committed an entry of its term',
    reportedIn: 'raft-dev 2015, copycat#23, braft#182, openraft PR#2051',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'mayReconfigure(commitTerm: number, leaderTerm: number): boolean {\n  return commitTerm === leaderTerm;',
        'mayReconfigure(): boolean {\n  return true;',
      ],
    ],
  },
  {
    id: 'E2',
    mistake: 'a configuration is in force only once it is committed',
    reportedIn: 'etcd#7625, etcd#12359, etcd-io/raft#456',
    file: 'cluster/src/core/state.ts',
    edits: [
      ['return this.log.configuration.configuration;', 'return this.committedConfiguration;'],
    ],
  },
  {
    id: 'E3',
    mistake: 'a change begins before the previous one is committed',
    reportedIn: 'redpanda PR#17675',
    file: 'cluster/src/core/rules.ts',
    edits: [
      ['return index <= commit && !isJoint(configuration);', 'return !isJoint(configuration);'],
    ],
  },
  {
    id: 'E4',
    mistake: 'only the leader that began a joint configuration ends it',
    reportedIn: 'etcd#12136, etcd#11281',
    file: 'cluster/src/core/reconfiguring.ts',
    edits: [
      [
        'if (!isJoint(configuration) || !mayLeaveJoint(position)) return;',
        'if (!isJoint(configuration) || !mayLeaveJoint(position)) return;\n  if (state.log.termAt(position.index) !== state.term) return;',
      ],
    ],
  },
  {
    id: 'E5',
    mistake: 'a joint configuration ends before it is committed',
    reportedIn: 'camunda#60086',
    file: 'cluster/src/core/rules.ts',
    edits: [['return index <= commit;', 'return true;']],
  },
  {
    id: 'E6',
    mistake: 'a change begins although too few of the new voters answer',
    reportedIn: 'raft-rs#192, camunda#57386',
    file: 'cluster/src/core/rules.ts',
    edits: [['return liveVoters >= quorum;', 'return true;']],
  },
  {
    id: 'E7',
    mistake: 'a configuration stays in force after its entry was truncated',
    reportedIn: 'camunda#57393, canonical/raft#250, NuRaft PR#67',
    file: 'cluster/src/core/rules.ts',
    edits: [['return configurationIndex <= lastIndex;', 'return true;']],
  },
  {
    id: 'E8',
    mistake: 'a node that is being removed does not campaign, although no other node can win',
    reportedIn: 'cowsql/raft#150, openraft#2091, etcd#10563',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'isVoter(newest, self) || isVoter(committed, self)',
        'isVoter(newest, self) || committed === undefined',
      ],
    ],
  },
  {
    id: 'E9a',
    mistake: 'a learner campaigns',
    reportedIn: 'redpanda PR#8495',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'isVoter(newest, self) || isVoter(committed, self)',
        'isVoter(newest, self) || isVoter(committed, self) || newest.learners.includes(self)',
      ],
    ],
  },
  {
    id: 'E9b',
    mistake: 'a node that does not know that it is a voter refuses to vote',
    reportedIn: 'etcd PR#10998',
    file: 'cluster/src/core/voting.ts',
    edits: [
      [
        'const granted = isCurrent && isVoteFree(state, from);',
        'const granted = isCurrent && isVoteFree(state, from) && state.mayCampaign();',
      ],
    ],
  },
  {
    id: 'E10',
    mistake: 'a learner becomes a voter before it has the log',
    reportedIn: 'EastGuard PR#150',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'isLive && isReplicating && lastIndex - matchIndex <= inflightAppendsMax',
        'isLive || isReplicating || lastIndex - matchIndex <= inflightAppendsMax || matchIndex >= 0',
      ],
    ],
  },
  {
    id: 'E11a',
    mistake: 'a removed node does not learn that its removal is committed',
    reportedIn: 'etcd#10563',
    file: 'cluster/src/core/state.ts',
    edits: [
      [
        '[...membersOf(this.configuration), ...membersOf(this.committedConfiguration)]',
        'membersOf(this.configuration)',
      ],
    ],
  },
  {
    id: 'E11b',
    mistake: 'a leader that is removed never steps down',
    reportedIn: 'etcd#10563, hashicorp/raft#524',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'index <= commit && !isVoter(configuration, self)',
        'index < 0 && commit < 0 && !isVoter(configuration, self)',
      ],
    ],
  },
  {
    id: 'E11c',
    mistake:
      'a node that is removed while offline never learns it, and continues to lead its groups',
    reportedIn: 'this repository: cluster/test/placement.test.ts',
    file: 'cluster/src/driver/reconciler.ts',
    edits: [
      [
        'group === META_GROUP && this.#isInOtherGroup(node)',
        'group < META_GROUP && this.#isInOtherGroup(node)',
      ],
    ],
  },
  {
    id: 'E13',
    mistake: 'the configuration of a snapshot is ignored',
    reportedIn: 'openraft 447dc11c, openraft dba24036',
    file: 'cluster/src/core/log.ts',
    edits: [['this.#base = base;\n    this.#configurations = [base];', 'this.#base = base;']],
  },
  {
    id: 'E15',
    mistake: 'the configuration at an index is the previous one',
    reportedIn: 'openraft#424',
    file: 'cluster/src/core/log.ts',
    edits: [['placed && placed.index <= index', 'placed && placed.index < index']],
  },
  {
    id: 'E17',
    mistake: 'five machines have only three voters',
    reportedIn: 'this repository: cluster/test/five-voters.long.test.ts',
    file: 'cluster/src/driver/placement.ts',
    edits: [
      [
        'if (target !== MORE_VOTERS) return false;',
        'if (target !== MORE_VOTERS || VOTERS > 0) return false;',
      ],
    ],
    test: 'cluster/test/five-voters.long.test.ts',
    survivesSimulation: true,
  },
];
