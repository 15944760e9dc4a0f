// Section D: mistakes that a crash exposes.

import { KEY_KIND } from '../../src/format/store-key.ts';
import type { ClusterMutant } from './mutant.ts';

/** Splits one batch into two writes, between which the process may crash. */
function inTwoParts(isFirst: string): string {
  return `const isFirst = (operation: WriteOperation): boolean => ${isFirst};
      await this.#store.write(batch.operations.filter(isFirst));
      await this.#store.write(batch.operations.filter((operation) => !isFirst(operation)));`;
}

export const DURABILITY: readonly ClusterMutant[] = [
  {
    id: 'D1',
    mistake: 'term, vote and commit index are stored in one batch, the entries in a later one',
    reportedIn: 'etcd PR#8455, cockroach#2592, curvine#1368',
    file: 'storage/src/batch-writer.ts',
    edits: [
      [
        'await this.#store.write(batch.operations);',
        inTwoParts(`operation.key[0] === ${KEY_KIND.hardState}`),
      ],
    ],
  },
  {
    id: 'D2a',
    mistake: 'an append is acknowledged before it is durable',
    reportedIn: 'tikv#994, cornerstone#8, dragonboat#201, NATS 2.12.1 (Jepsen)',
    file: 'cluster/src/core/follower.ts',
    edits: [
      [
        "state.sendOnceDurable({\n    kind: 'appendAccepted',\n    to: from,\n    matchIndex: covered",
        "state.send({\n    kind: 'appendAccepted',\n    to: from,\n    matchIndex: covered",
      ],
    ],
  },
  {
    id: 'D2b',
    mistake: 'votes and acknowledgements are sent before their batch is durable',
    reportedIn: 'tikv#994, NATS 2.12.1 (Jepsen)',
    file: 'cluster/src/core/raft.ts',
    edits: [['if (waitFor === undefined) sendNow', 'if (waitFor !== 0) sendNow']],
  },
  {
    id: 'D2c',
    mistake: 'a batch counts as written before the disk has confirmed it',
    reportedIn: 'NATS 2.12.1 (Jepsen)',
    file: 'storage/src/batch-writer.ts',
    edits: [
      [
        'await this.#store.write(batch.operations);',
        'this.#store.write(batch.operations).catch(() => {});',
      ],
    ],
  },
  {
    id: 'D3',
    mistake: 'a failed write is treated as successful',
    reportedIn: 'cockroach#37102, rostam#94, raft-engine PR#131',
    file: 'storage/src/batch-writer.ts',
    edits: [
      [
        'await this.#store.write(batch.operations);',
        'await this.#store.write(batch.operations).catch(() => {});',
      ],
    ],
  },
  {
    id: 'D4',
    mistake: 'a truncation of the log is not stored',
    reportedIn: 'tsoracle#260, keystone#1297',
    file: 'cluster/src/core/durability.ts',
    edits: [['this.#truncateFrom = Math.min(index, this.#truncateFrom ?? index);', '']],
  },
  {
    id: 'D5',
    mistake: 'entries are deleted in one batch, and the new log base is stored in a later one',
    reportedIn: 'keystone#1297',
    file: 'storage/src/batch-writer.ts',
    edits: [['await this.#store.write(batch.operations);', inTwoParts('operation.value === null')]],
  },
  {
    id: 'D6',
    mistake: 'missing batches in the middle of the store are not detected',
    reportedIn: 'leveldb#251, leveldb#193, pebble#4526, nats PR#7587',
    file: 'storage/src/batch-numbers.ts',
    edits: [['if (count !== expected || sum !== gapless) {', 'if (count > expected) {']],
  },
  {
    id: 'D6b',
    mistake: 'missing batches at the end of the store are not detected',
    reportedIn: 'leveldb#251, nats PR#7587',
    file: 'cluster/src/store/log-store.ts',
    edits: [['last?.requireNotBehind(lastBatch, storeFailure);', '']],
  },
  {
    id: 'D7a',
    mistake: 'followers accept an entry with flipped bits',
    reportedIn: 'NATS 2.12.1 (Jepsen)',
    file: 'cluster/src/core/follower.ts',
    edits: [
      ["if (entry.checksum !== expected) return 'checksumChain';", 'if (expected < 0) return;'],
    ],
  },
  {
    id: 'D7b',
    mistake: 'the store is not verified at a start',
    reportedIn: 'NATS 2.12.1 (Jepsen)',
    file: 'cluster/src/store/log-store.ts',
    edits: [['await store.verify();', '']],
  },
  {
    id: 'D8',
    mistake: 'the term is stored without the vote',
    reportedIn: 'ROCm/spur PR#635',
    file: 'cluster/src/driver/log-operations.ts',
    edits: [['encodeHardState(hardState)', 'encodeHardState({ ...hardState, vote: undefined })']],
  },
  {
    id: 'D9a',
    mistake: 'the leader counts its copy before it is durable',
    reportedIn: 'etcd#14370',
    file: 'cluster/src/core/leader.ts',
    edits: [['const own = state.durability.durableIndex;', 'const own = log.lastIndex;']],
  },
  {
    id: 'D9b',
    mistake: 'entries are applied before they are durable on the node',
    reportedIn: 'etcd#14370',
    file: 'cluster/src/core/raft.ts',
    edits: [
      [
        'const to = Math.min(commit, durability.durableIndex);',
        'const to = Math.max(commit, durability.durableIndex * 0);',
      ],
    ],
  },
  {
    id: 'D10',
    mistake: 'the applied index is stored before the rows',
    reportedIn: 'etcd#13766, etcd#14685, etcd#17780',
    file: 'cluster/src/driver/group-member.ts',
    edits: [
      ['const page = await applyCommands(entries, this.#apply);', ''],
      [
        "this.#store.stage([...page.operations, applied], 'lazy');",
        `this.#store.stage([applied], 'urgent');
      const page = await applyCommands(entries, this.#apply);
      this.#store.stage(page.operations, 'lazy');`,
      ],
    ],
  },
  {
    id: 'D11',
    mistake: 'an older snapshot replaces a newer one',
    reportedIn: 'etcd#18055',
    file: 'cluster/src/core/installing.ts',
    edits: [['base.index <= state.commit || isInLog', 'isInLog']],
  },
  {
    id: 'D12a',
    mistake: 'a snapshot replaces the log in one batch, and the rows in a later one',
    reportedIn: 'clickhouse/NuRaft#185, etcd#5518',
    file: 'cluster/src/store/log-store.ts',
    edits: [
      [
        "this.#writer.stage([...operations, record], 'urgent', () => {",
        "this.#writer.stage(operations, 'urgent', () => this.#writer.stage([record], 'urgent', () => {",
      ],
      [
        'this.#durableSides.set(group, side);\n      durable();\n    });',
        'this.#durableSides.set(group, side);\n      durable();\n    }));',
      ],
    ],
  },
  {
    id: 'D12b',
    mistake: 'rows of an interrupted snapshot remain in the next one',
    reportedIn: 'clickhouse/NuRaft#185',
    file: 'cluster/src/driver/snapshot-receiver.ts',
    edits: [['await this.#ports.clear();', '']],
  },
  {
    id: 'D13a',
    mistake: 'a node that returns with an old disk is accepted',
    reportedIn: 'matrixone#25029, nexus PR#3939, openraft PR#2002, redisraft#2',
    file: 'cluster/src/peer/peer-store-states.ts',
    edits: [
      [
        'if (known !== undefined && hasLostData(claim, known)) {',
        'if (known !== undefined && hasLostData(known, known)) {',
      ],
    ],
  },
  {
    id: 'D13b',
    mistake: 'an old disk is accepted once it has written as many batches as it had lost',
    reportedIn: 'this repository: cluster/test/peer-port.programs.test.ts',
    file: 'cluster/src/peer/peer-store-states.ts',
    edits: [['return claim.bootBatch <= known.batch;', 'return claim.batch <= known.batch;']],
  },
  {
    id: 'D14',
    mistake: 'a leader whose disk hangs does not step down',
    reportedIn: 'hashicorp/raft#503, consul#22064, tarantool PR#9606',
    file: 'cluster/src/core/state.ts',
    edits: [
      [
        'return this.durability.stalledTicks(this.nowTick) >= this.config.electionTicks;',
        'return false;',
      ],
      [
        'return this.durability.stalledTicks(this.nowTick) * 2 >= this.config.electionTicks;',
        'return false;',
      ],
    ],
  },
  {
    id: 'D15',
    mistake:
      'the acknowledgement of a write counts for entries that have replaced the written ones',
    reportedIn: 'etcd-io/raft, async_storage_writes_append_aba_race',
    file: 'cluster/src/core/durability.ts',
    edits: [
      [
        'for (const batch of this.#inFlight) batch.durableTo = Math.min(batch.durableTo, index - 1);',
        '',
      ],
    ],
  },
  {
    id: 'D16',
    mistake: 'the log is compacted beyond the applied index',
    reportedIn: 'cockroach#2815, cockroach PR#131063',
    file: 'cluster/src/core/rules.ts',
    edits: [
      [
        'isOverMax ? applied : Math.min(applied, neededFrom)',
        'Math.max(applied, neededFrom, isOverMax ? 1 : 0)',
      ],
    ],
  },
];
