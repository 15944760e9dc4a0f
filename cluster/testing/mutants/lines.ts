// The list on which the mutants are based: mistakes that real systems have made, and the faults that exposed
// them. Each line has a mutant, a fault of the general simulation, or a reason why it cannot apply here.

export interface Line {
  readonly id: string;
  readonly mistake: string;
  /** The faults of the general simulation that expose the mistake. */
  readonly faults?: string;
  readonly notApplicable?: string;
}

export const LINES: Readonly<Record<string, readonly Line[]>> = {
  'Commit and log': [
    { id: 'A1', mistake: 'entries of earlier terms are committed by counting replicas' },
    { id: 'A2', mistake: 'a follower commits entries that the append does not cover' },
    {
      id: 'A3',
      mistake: 'a duplicate, short or late append truncates the log',
      faults: 'messages duplicated, reordered, and replayed much later',
    },
    { id: 'A4', mistake: 'conflicting entries are not truncated' },
    {
      id: 'A5',
      mistake: 'compacted entries are treated as a conflict',
      faults: 'logs compacted while appends are in flight',
    },
    { id: 'A6', mistake: 'the size of a quorum is computed wrongly' },
    { id: 'A7', mistake: 'nodes without a vote count in quorums' },
    { id: 'A8', mistake: 'the wrong one of two logs counts as more up-to-date' },
    { id: 'A9', mistake: 'a new leader resets its commit index' },
    { id: 'A10', mistake: 'a reply of an earlier term is accepted' },
    {
      id: 'A11',
      mistake: 'a late reply lowers the match index of a follower',
      faults: 'replies that arrive very late or twice',
    },
    { id: 'A12', mistake: 'the term of a node decreases' },
    {
      id: 'A13',
      mistake: 'a new term is used before it is stored',
      faults: 'crashes that lose pending writes',
    },
  ],
  'Votes and leaders': [
    { id: 'B1', mistake: 'a message of a lower term gets no reply' },
    {
      id: 'B2',
      mistake: 'pre-vote is enabled on some nodes only',
      notApplicable: 'pre-vote is always enabled on every node',
    },
    {
      id: 'B3',
      mistake:
        'a node with a long log and a low term and one with a short log and a high term block each other',
      faults: 'partitions, and a minority that stays down',
    },
    { id: 'B4', mistake: 'a candidate still follows its old leader' },
    {
      id: 'B5',
      mistake: 'a leader without a quorum prevents a connected quorum from electing another one',
      faults: 'leaders isolated in one direction or both',
    },
    { id: 'B6', mistake: 'a removed node disrupts the leader' },
    {
      id: 'B7',
      mistake: 'a node campaigns too early after a start or a pause',
      faults: 'pauses of a process',
    },
    { id: 'B8', mistake: 'a heartbeat of a lower term resets the election timer' },
    { id: 'B9', mistake: 'a candidate cannot vote for itself' },
    {
      id: 'B10',
      mistake: 'a term has two leaders',
      faults: 'crashes that lose pending writes, power losses',
    },
    { id: 'B11', mistake: 'a restarted node waits too long before it campaigns' },
    { id: 'B12', mistake: 'nodes repeatedly campaign at the same time' },
    { id: 'B13', mistake: 'an isolated node raises the term when it reconnects' },
  ],
  Reads: [
    {
      id: 'C1',
      mistake: 'a paused leader answers reads although its lease has expired',
      faults: 'pauses of a process, clocks that run fast or slow, clocks that jump',
    },
    {
      id: 'C2',
      mistake: 'a heartbeat round from before a read confirms the read',
      faults: 'messages duplicated, very late, and replayed',
    },
    { id: 'C3', mistake: 'a leader answers reads before it has committed an entry of its term' },
    {
      id: 'C4',
      mistake: 'a read right after a transfer is stale',
      faults: 'transfers at any time to any node, and constant reads',
    },
    { id: 'C5', mistake: 'too few nodes confirm a read' },
    { id: 'C6', mistake: 'a read is answered before its index is applied' },
  ],
  Durability: [
    {
      id: 'D1',
      mistake: 'term and vote are stored apart from the entries',
      faults: 'crashes that lose pending writes',
    },
    {
      id: 'D2',
      mistake: 'votes and acknowledgements are sent before the disk has confirmed the write',
      faults: 'crashes that lose pending writes',
    },
    {
      id: 'D3',
      mistake: 'a failed write is treated as successful',
      faults: 'writes and syncs that fail, once or for a while',
    },
    { id: 'D4', mistake: 'a truncation of the log is not stored' },
    {
      id: 'D5',
      mistake: 'a truncation of the log is stored in parts',
      faults: 'crashes between any two steps of a disk operation',
    },
    {
      id: 'D6',
      mistake: 'batches at the end or in the middle of the store are missing',
      faults: 'partly written batches, and batches that the database silently drops',
    },
    {
      id: 'D7',
      mistake: 'other nodes accept data with a flipped bit',
      faults: 'flipped bits in entries in transit',
    },
    { id: 'D8', mistake: 'only one of term and vote is stored' },
    {
      id: 'D9',
      mistake: 'a single node answers before its disk has stored the entry',
      faults: 'clusters of one node',
    },
    { id: 'D10', mistake: 'the applied rows and the applied index are stored separately' },
    {
      id: 'D11',
      mistake: 'an older snapshot replaces a newer one',
      faults: 'snapshots that arrive too late',
    },
    { id: 'D12', mistake: 'a snapshot is lost after the log was replaced by it' },
    {
      id: 'D13',
      mistake: 'a node comes back with an empty disk under its old name',
      faults: 'known nodes with an empty or old disk, some of them isolated at first',
    },
    {
      id: 'D14',
      mistake: 'a leader whose disk hangs prevents its followers from campaigning',
      faults: 'disks that hang for seconds',
    },
    {
      id: 'D15',
      mistake:
        'the acknowledgement of a write counts for entries that have replaced the written ones',
    },
    { id: 'D16', mistake: 'the log is compacted beyond the applied index' },
  ],
  Membership: [
    {
      id: 'E1',
      mistake: 'a new leader changes voters before it has committed an entry of its term',
    },
    { id: 'E2', mistake: 'a configuration is in force only once committed' },
    { id: 'E3', mistake: 'a change begins before the previous one has ended' },
    {
      id: 'E4',
      mistake: 'a joint configuration does not end if its leader fails',
      faults: 'leaders that fail or are isolated right after a membership change began',
    },
    { id: 'E5', mistake: 'a joint configuration ends before it is committed' },
    {
      id: 'E6',
      mistake: 'a joint configuration never ends if too few of the new voters are running',
    },
    { id: 'E7', mistake: 'a configuration stays in force after its entry was truncated' },
    {
      id: 'E8',
      mistake: 'the only node that can lead does not campaign, since it is being removed',
    },
    { id: 'E9', mistake: 'a learner refuses to vote, or campaigns' },
    { id: 'E10', mistake: 'a voter without the log delays every commit' },
    {
      id: 'E11',
      mistake: 'a removed node does not learn of its removal',
      faults: 'nodes that are removed while they are down or unreachable for some of the others',
    },
    {
      id: 'E12',
      mistake: 'a voter is removed before it could be demoted',
      notApplicable: 'changes are joint: a node leaves only after the new voters have agreed',
    },
    { id: 'E13', mistake: 'the members are read from a log that a snapshot has replaced' },
    {
      id: 'E14',
      mistake: 'nodes that are down are removed automatically until no quorum is left',
      notApplicable: 'only an operator removes nodes',
    },
    { id: 'E15', mistake: 'the configuration at an index is that of the previous entry' },
    {
      id: 'E16',
      mistake: 'the stored data of a node is deleted while the node is removed and added again',
      notApplicable:
        'nothing deletes a store: a node that was removed comes back under another name',
    },
    { id: 'E17', mistake: 'the number of voters does not fit the machines and zones' },
  ],
  'Flow control, snapshots, restarts': [
    { id: 'F1', mistake: 'some groups ignore the replies to combined heartbeats' },
    {
      id: 'F2',
      mistake: 'nodes disagree about whether a group is quiescent',
      faults: 'idle phases in which links are cut and nodes stop or pause',
    },
    {
      id: 'F3',
      mistake: 'ticks come in bursts',
      faults: 'pauses of one process, and of all at once',
    },
    {
      id: 'F4',
      mistake: 'a leadership transfer never ends',
      faults: 'transfers at any moment, crashes',
    },
    { id: 'F5', mistake: 'callers get no answer when the leader steps down' },
    {
      id: 'F6',
      mistake: 'a repeated command is applied twice',
      faults: 'connections that break, and clients that switch to another node',
    },
    { id: 'F7', mistake: 'a snapshot is installed while entries are being applied' },
    { id: 'F8', mistake: 'a snapshot to an unreachable node delays others' },
    { id: 'F9', mistake: 'many snapshots at once take all memory' },
    {
      id: 'F10',
      mistake: 'a failed compaction is repeated until the disk is full',
      notApplicable: 'a store that has failed once refuses everything, and its process ends',
    },
    {
      id: 'F11',
      mistake: 'a node leads while its application does not',
      notApplicable: 'the application has no part that only a leader runs',
    },
    { id: 'F12', mistake: 'a restarted node does not apply committed entries again' },
    { id: 'F13', mistake: 'the search for the last common entry takes too long' },
    {
      id: 'F14',
      mistake: 'a compacted entry is treated as if its term were 0',
      faults: 'logs compacted while appends are in flight',
    },
    {
      id: 'F15',
      mistake: 'the other nodes do not find a node with a new address',
      faults: 'nodes that move to another address',
    },
    {
      id: 'F16',
      mistake: 'an interrupted snapshot blocks the next one',
      faults: 'leaders that change while a snapshot is sent, received or installed',
    },
  ],
};

/** The line of a mutant: 'A6' for 'A6b'. */
export function lineOf(mutant: string): string {
  return mutant.replace(/[a-z]$/, '');
}
