// Section F: mistakes in flow control, snapshots, transfer, and the life of a node.

import type { ClusterMutant } from './mutant.ts';

export const FLOW: readonly ClusterMutant[] = [
  {
    id: 'F1a',
    mistake: 'heartbeats are not answered',
    reportedIn: 'cockroach#315',
    file: 'cluster/src/core/follower.ts',
    edits: [
      [
        "state.send({\n    kind: 'heartbeatReply'",
        "state.leader === '' && state.send({\n    kind: 'heartbeatReply'",
      ],
    ],
  },
  {
    id: 'F1b',
    mistake: 'a lost append is never sent again',
    reportedIn: 'cockroach#315',
    file: 'cluster/src/core/progress.ts',
    edits: [
      [
        "if (this.#state === 'snapshot') return;\n    this.#isProbeOut = false;",
        "if (this.#state === 'snapshot') return;",
      ],
      ['if (this.#matchIndex < lastIndex) this.#isProbeDue = true;', ''],
    ],
  },
  {
    id: 'F2a',
    mistake: 'groups stay quiescent although the nodes that they depend on are silent',
    reportedIn: 'cockroach#9561',
    file: 'cluster/src/driver/quiescence.ts',
    edits: [
      [
        'if (this.#nowTick - heardAtTick < this.#silentTicksMax) continue;',
        'if (heardAtTick <= this.#nowTick) continue;',
      ],
    ],
  },
  {
    id: 'F2b',
    mistake: 'a group becomes quiescent although a follower lacks entries',
    reportedIn: 'cockroach PR#31112',
    file: 'cluster/src/core/quiescence.ts',
    edits: [
      [
        'const isFollowerSettled = isLive(role, progress) && progress.isSettled(log.lastIndex, commit);',
        'const isFollowerSettled = isLive(role, progress) && log.lastIndex >= commit;',
      ],
      [
        'if (!isOurs || state.log.lastIndex !== index || !isSettled(state)) return false;',
        'if (!isOurs || state.log.lastIndex > index) return false;',
      ],
    ],
    test: 'cluster/test/core/quiescence.test.ts',
  },
  {
    id: 'F2c',
    mistake: 'a leader stays quiescent although a follower is active',
    reportedIn: 'cockroach#9372, #26257',
    file: 'cluster/src/driver/quiescence.ts',
    edits: [
      [
        '!peer.confirms(group, idleGroup))\n        this.resumeGroup(group);',
        '!peer.confirms(group, idleGroup))\n        continue;',
      ],
    ],
    test: 'cluster/test/quiescence.test.ts',
  },
  {
    id: 'F3',
    mistake: 'after a pause all missed ticks run at once and cause campaigns',
    reportedIn: 'cockroach#17741',
    file: 'cluster/src/driver/tick-wheel.ts',
    edits: [
      ['const CATCH_UP_TICKS_MAX = 1;', 'const CATCH_UP_TICKS_MAX = 1_000;'],
      [
        'lagMs <= (heartbeatTicks * tickMs) / 2',
        'lagMs <= Number.POSITIVE_INFINITY && heartbeatTicks > 0',
      ],
    ],
  },
  {
    id: 'F4',
    mistake: 'a failed leadership transfer never ends',
    reportedIn: 'hashicorp/raft#696, redpanda PR#24404',
    file: 'cluster/src/core/transferring.ts',
    edits: [
      ['if (transfer.elapsedTicks >= state.config.electionTicks) role.transfer = undefined;', ''],
    ],
  },
  {
    id: 'F5',
    mistake: 'callers whose read has failed get no answer',
    reportedIn: 'openraft 43dd8b6f',
    file: 'cluster/src/core/own-reads.ts',
    edits: [
      ['this.#failed.push(...this.#asked.keys());', ''],
      ['this.#failed.push(read);\n    }\n  }', '}\n  }'],
    ],
  },
  {
    id: 'F6',
    mistake: 'a repeated command is applied twice',
    reportedIn: 'curvine#676, fluree/db PR#1716, hashicorp/raft#142',
    file: 'cluster/src/sessions/client-table.ts',
    edits: [["if (sequences.has(sequence)) return 'repeated';", '']],
    test: 'cluster/test/exactly-once.test.ts',
  },
  {
    id: 'F7',
    mistake: 'a snapshot is installed while a page is being applied',
    reportedIn: 'openraft eed681d5, openraft 2eccb9e1',
    file: 'cluster/src/core/rules.ts',
    edits: [['return handedToApply === applied;', 'return true;']],
  },
  {
    id: 'F8',
    mistake: 'a snapshot is sent to a node that does not answer',
    reportedIn: 'openraft#808, openraft d012705d',
    file: 'cluster/src/core/leader.ts',
    edits: [
      [
        'if (!progress.isResponsive || state.applied === 0) return;',
        'if (state.applied === 0) return;',
      ],
    ],
  },
  {
    id: 'F9',
    mistake: 'the number of concurrent snapshots is not limited',
    reportedIn: 'cockroach#8056',
    file: 'cluster/src/driver/snapshot-sender.ts',
    edits: [['const OUTGOING_MAX = 2;', 'const OUTGOING_MAX = 1_000;']],
    test: 'cluster/test/snapshot-transfer.test.ts',
  },
  {
    id: 'F12',
    mistake: 'a restarted node skips entries whose rows were not stored',
    reportedIn: 'openraft#1246',
    file: 'cluster/src/core/state.ts',
    edits: [
      [
        'this.applied = config.applied;',
        'this.applied = Math.max(config.applied, hardState.commit);',
      ],
      [
        'this.handedToApply = config.applied;',
        'this.handedToApply = Math.max(config.applied, hardState.commit);',
      ],
    ],
  },
  {
    id: 'F13',
    mistake: 'the search for the last common entry goes back one entry at a time',
    reportedIn: 'openraft 6d53aa12',
    file: 'cluster/src/core/progress.ts',
    edits: [
      [
        'Math.min(rejectedIndex, agreementIndex + 1)',
        'Math.max(rejectedIndex, agreementIndex * 0)',
      ],
    ],
  },
  {
    id: 'F14',
    mistake: 'a compacted entry is treated as if its term were 0',
    reportedIn: 'openraft#1601, openraft#1544',
    file: 'cluster/src/core/leader.ts',
    edits: [
      [
        'const previousTerm = log.termAt(previousIndex);',
        'const previousTerm = log.termAt(previousIndex) ?? 0;',
      ],
    ],
  },
  {
    id: 'F15',
    mistake: 'the new address that a moved node announces is ignored',
    reportedIn: 'this repository: cluster/test/sim/regressions',
    file: 'cluster/src/node/start-cluster.ts',
    edits: [['addresses.of(node)', 'node.peerAddress']],
  },
  {
    id: 'F16a',
    mistake: 'the chunks of an interrupted transfer are not reused',
    reportedIn: 'this repository: cluster/test/snapshot-transfer.test.ts',
    file: 'cluster/src/driver/snapshot-sender.ts',
    edits: [
      ['else if (answer.next > chunk.number) {', 'else if (answer.next === chunk.number + 1) {'],
    ],
  },
  {
    id: 'F16b',
    mistake: 'a snapshot that was received but not installed is reported as done forever',
    reportedIn: 'this repository: cluster/test/group-member.test.ts',
    file: 'cluster/src/driver/group-member.ts',
    edits: [['this.#receiver.forget();', '']],
    test: 'cluster/test/group-member.test.ts',
    survivesSimulation: true,
  },
];
