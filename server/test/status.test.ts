import type {
  ClusterStatus,
  ClusterVersionStatus,
  FollowerState,
  GroupStatus,
  PeerState,
  Place,
} from '@rockpool/cluster';
import t from 'tap';
import { statusText } from '../src/cli/status-text.ts';
import { whyNoLeader } from '../src/cli/why-no-leader.ts';
import type { GraceStatus } from '../src/directory/grace-queries.ts';
import { durationOf, groupsOf } from '../src/phrases.ts';

const NOW_MS = 1_000_000_000;
const [ONE, TWO, THREE, FOUR] = ['1', '2', '3', '4'].map((digit) => digit.repeat(32));
const ALL = [ONE!, TWO!, THREE!];

function peer(id: string, state: Partial<PeerState> = {}): PeerState {
  const node = { id, name: id[0]!, peerAddress: `10.0.0.${id[0]}:7400`, fingerprint: '' };
  return { node, connected: true, isBehind: false, ...state };
}

function groupOf(group: number, more: Partial<GroupStatus> = {}): GroupStatus {
  return {
    group,
    role: 'follower',
    term: 3,
    commitIndex: 90,
    appliedIndex: 90,
    isResting: false,
    members: { voters: ALL, outgoing: [], learners: [] },
    firstIndex: 1,
    lastIndex: 90,
    followers: [],
    ...more,
  };
}

function clusterOf(more: Partial<ClusterStatus> = {}): ClusterStatus {
  return {
    clusterId: 'c'.repeat(32),
    realm: 'r'.repeat(64),
    self: peer(ONE!).node,
    level: { cluster: 4, newest: 4, isHeld: false },
    listenAddress: '10.0.0.1:7400',
    incarnation: 'i'.repeat(32),
    bootNumber: 2,
    loopLagMs: 3,
    isClockOff: false,
    syncs: { batches: 500, p99Ms: 8.25, maxMs: 30, waitingMs: 0 },
    groups: Array.from({ length: 17 }, (_, group) => groupOf(group, { leader: TWO! })),
    full: [],
    refusals: {},
    peers: [peer(TWO!), peer(THREE!)],
    ...more,
  };
}

function words(cluster: ClusterStatus, everyGroup = false): readonly string[] {
  const sockets = { anonymous: 0, device: 2 };
  const status = { ready: true, pid: 7, unclaimed: false, sockets, cluster };
  return statusText({ status, stun: undefined, nowMs: NOW_MS, everyGroup }).split('\n');
}

t.test('nodes with different addresses do not look safe on one machine or in two zones', (t) => {
  const next = (...places: readonly Place[]) => {
    const [self, ...others] = ALL.map((id, at) => ({ ...peer(id).node, ...places[at] }));
    const peers = others.map((node) => peer(node.id, { node }));
    return words(clusterOf({ self: self!, peers })).at(-1);
  };
  const [a, b] = [{ machine: 'a' }, { machine: 'b' }];
  const [east, west] = [{ zone: 'east' }, { zone: 'west' }];
  t.match(next(), 'no node or machine is missing');
  t.match(next(a, a, a), 'all 3 nodes depend on one machine. Run the nodes on three machines');
  t.match(next(a, a, b), 'the loss of one of the two machines');
  t.match(next(east, east, west), 'the loss of one of the two zones');
  t.match(next(east, west, { zone: 'north' }), 'no node or machine is missing');
  t.end();
});

t.test('the cluster version is shown with what the operator can do next', (t) => {
  const own = { cluster: 1, newest: 2, isHeld: false };
  const known = { level: 2 };
  const told = (clusterVersion: Partial<ClusterVersionStatus>, second = {}, third = {}) => {
    const peers = [peer(TWO!, { ...known, ...second }), peer(THREE!, { ...known, ...third })];
    return words(clusterOf({ level: { ...own, ...clusterVersion }, peers }))[2];
  };
  t.equal(told({ cluster: 2 }), 'level 2');
  t.equal(told({ risesAtMs: NOW_MS }), 'level 1, rises to 2 in a moment');
  t.equal(
    told({ risesAtMs: NOW_MS }, {}, { connected: false }),
    'level 1, rises to 2 by 1970-01-12T13:46:40.000Z, or once you start node 3',
  );
  t.equal(
    told({}, { level: 1 }, { level: undefined }),
    'level 1, rises to 2 only after you update node 2 and start node 3',
  );
  t.match(told({}, {}, { connected: false }), /only after you start node 3$/);
  t.equal(told({}, { level: 3 }), 'level 1: node 2 runs a newer version; update this one');
  const peers = [peer(TWO!, { level: 1 }), peer(THREE!, known)];
  const lines = words(clusterOf({ level: own, peers })).join();
  t.match(lines, 'peer 2  10.0.0.2:7400  connected, older version');
  t.match(lines, 'peer 3  10.0.0.3:7400  connected, level 2');
  t.end();
});

t.test('the last line says what to do next', (t) => {
  const next = (more: Partial<ClusterStatus>) => words(clusterOf(more)).at(-1);
  const on = (...hosts: string[]) => {
    const [self, ...others] = hosts.map((host, at) => ({
      ...peer(ALL[at]!).node,
      peerAddress: `${host}:740${at}`,
    }));
    return next({ self: self!, peers: others.map((node) => peer(node.id, { node })) });
  };
  t.match(on('a'), /only node .* Add two nodes/);
  t.match(on('a', 'b'), /Add a third node/);
  t.match(on('a', 'a', 'a'), /one machine\. Add two machines/);
  t.match(on('node-1.peers', 'node-2.peers', 'node-3.peers'), /Add two machines/);
  t.match(on('127.0.0.1', '127.0.0.2', '[::1]'), /Add two machines/);
  t.match(on('a', 'a', 'b'), /Add a third machine/);
  t.match(on('a', 'b', 'c'), /no node or machine is missing/);
  const away = [THREE!, TWO!].map((id) => peer(id, { connected: false }));
  t.match(next({ peers: [peer(TWO!), away[0]!] }), /node 3 is away\. Start it .* replace it/);
  t.match(
    next({ peers: away, groups: [groupOf(0)] }),
    /nodes 2 and 3 are away, and changes are refused/,
  );
  t.match(next({ peers: [peer(TWO!, { isBehind: true })] }), /node 2 has lost data\. Replace/);
  t.match(next({ full: ['2'] }), /changes are refused.*Free some at node 2/s);
  t.match(next({ full: ['2'], majorityHasRoom: true }), /changes go on.*Free some at node 2/s);
  t.match(next({ level: { cluster: 1, newest: 2, isHeld: false } }), /rockpool upgrade lists/);
  t.end();
});

t.test('it is shown how many machines may fail', (t) => {
  const line = (machines: string, voters: string, away = '', outgoing = '') => {
    const [self, ...peers] = [...machines].map((machine, at) => {
      const id = `${at + 1}`;
      return peer(id, { node: { ...peer(id).node, machine }, connected: !away.includes(id) });
    });
    const members = { voters: [...voters], outgoing: [...outgoing], learners: [] };
    const cluster = clusterOf({ self: self!.node, peers, groups: [groupOf(0, { members })] });
    return words(cluster).find((text) => /^(any|the loss of) \d/.test(text));
  };
  t.equal(line('abcde', '12345'), 'any 2 machines may fail at once');
  t.equal(line('abcde', '12345', '5'), 'any 1 further machine may fail');
  t.equal(line('abcde', '12345', '45'), 'the loss of 1 further machine can stop all changes');
  t.equal(line('abcde', '12345', '345'), undefined);
  t.equal(line('abcdd', '12345'), 'any 1 machine may fail');
  t.equal(line('abb', '123'), 'the loss of 1 machine can stop all changes');
  t.match(line('abcde', '123'), 'any 1 machine may fail; five voters need level 3');
  t.match(line('abcde', '12345', '', '123'), 'any 1 machine may fail');
  t.end();
});

t.test('a node that reaches no other says how to name new addresses', (t) => {
  const away = [TWO!, THREE!].map((id) => peer(id, { connected: false }));
  t.match(words(clusterOf({ peers: away })).join(), 'ROCKPOOL_PEERS');
  t.notMatch(words(clusterOf({ peers: away.with(0, peer(TWO!)) })).join(), 'ROCKPOOL_PEERS');
  t.end();
});

t.test('the number of idle groups is shown', (t) => {
  const groups = [groupOf(0), groupOf(1, { isResting: true }), groupOf(2, { isResting: true })];
  t.ok(words(clusterOf({ groups })).includes('2 of 3 groups idle'));
  t.end();
});

t.test('refusals at the peer port are shown if there were any', (t) => {
  t.notMatch(words(clusterOf()).join(), /peer port/);
  const refusals = { PEER_UNKNOWN_KEY: 2, JOIN_TOKEN_REFUSED: 7 };
  const told = words(clusterOf({ refusals }));
  t.ok(
    told.includes('connections refused at the peer port: JOIN_TOKEN_REFUSED 7, PEER_UNKNOWN_KEY 2'),
  );
  t.end();
});

t.test('a grace period is shown with the time left', (t) => {
  const status = { ready: true, pid: 7, unclaimed: false, sockets: { anonymous: 0, device: 2 } };
  const told = (grace: GraceStatus) =>
    statusText({
      status: { ...status, cluster: clusterOf(), grace },
      stun: undefined,
      nowMs: NOW_MS,
      everyGroup: false,
    });
  const running = told({ endsAtMs: NOW_MS + 5 * 3_600_000, chains: 1, undecided: 0 });
  t.match(
    running,
    /grace period for 5 h more, to 1970-01-12T18:46:40\.000Z: .*; collected so far: changes of 1 account or pool\n/,
  );
  const choosing = told({ chains: 3, undecided: 1 });
  t.match(choosing, /grace period over: histories are being chosen for 2 accounts and pools\n/);
  t.match(
    choosing,
    /you have to choose a history for 1 account or pool \(CHAIN_UNDECIDED\): rockpool branches\n/,
  );
  t.notMatch(told({ chains: 1, undecided: 1 }), /grace/);
  t.end();
});

const AWAY = { connected: false };
const JOINT = { voters: [ONE!, TWO!, FOUR!], outgoing: ALL, learners: [] };
const STALLED = { stoodDown: { atMs: 0, reason: 'diskStalled' } } as const;
const hung = { batches: 5, p99Ms: 8, maxMs: 9, waitingMs: 12_000 };
const SITUATIONS: [string, Partial<GroupStatus>, Partial<ClusterStatus>, string][] = [
  [
    'no majority',
    { role: 'preCandidate' },
    { peers: [peer(TWO!, AWAY), peer(THREE!, AWAY)] },
    'nodes 2 and 3 cannot be reached, and 2 of 3 are needed',
  ],
  [
    'one away, one that forgot',
    {},
    { peers: [peer(TWO!, AWAY), peer(THREE!, { isBehind: true })] },
    'node 2 cannot be reached, node 3 lost confirmed data, and 2 of 3 are needed',
  ],
  [
    'a majority before, none after',
    { members: JOINT },
    { peers: [peer(TWO!, AWAY), peer(THREE!), peer(FOUR!, AWAY)] },
    'nodes 2 and 4 cannot be reached, and 2 of 3 are needed; while the voters are being changed, the previous and the new ones each need a majority',
  ],
  [
    'a majority after, none before',
    { members: { voters: [ONE!, FOUR!], outgoing: ALL, learners: [] } },
    { peers: [peer(TWO!, AWAY), peer(THREE!, AWAY), peer(FOUR!)] },
    'nodes 2 and 3 cannot be reached, and 2 of 3 are needed; while the voters are being changed, the previous and the new ones each need a majority',
  ],
  [
    'no vote',
    { members: { voters: [TWO!, THREE!], outgoing: [], learners: [ONE!] } },
    {},
    'this node is not a voter and does not know yet which node was elected',
  ],
  [
    'no vote, and nobody there',
    { members: { voters: [], outgoing: [], learners: [] } },
    { peers: [peer(TWO!, AWAY), peer(THREE!, AWAY)] },
    'this node is not a voter and cannot reach the other nodes',
  ],
  ['a hung disk', {}, { syncs: hung }, 'the disk of this node has not confirmed a write for 12 s'],
  [
    'a hung disk is no reason where the others are away',
    {},
    { syncs: hung, peers: [peer(TWO!, AWAY), peer(THREE!, AWAY)] },
    'nodes 2 and 3 cannot be reached, and 2 of 3 are needed',
  ],
  [
    'a slow machine',
    {},
    { loopLagMs: 2_300 },
    'this machine is too slow or too busy: the node was blocked for 2.3 s',
  ],
  [
    'a disk that was too slow to lead',
    STALLED,
    {},
    'the disk of this node was too slow for a leader; another node is being elected',
  ],
  ['soon', {}, {}, 'the other nodes can be reached, and an election starts soon'],
  [
    'now',
    { role: 'candidate', term: 9 },
    {},
    'an election is in progress: this node asks for votes in term 9',
  ],
  [
    'alone',
    { members: { voters: [ONE!], outgoing: [], learners: [] } },
    { peers: [] },
    'this node is the only voter and is about to elect itself',
  ],
];

for (const [name, group, cluster, sentence] of SITUATIONS) {
  t.test(`why there is no leader: ${name}`, async (t) => {
    t.equal(whyNoLeader(groupOf(3, group), clusterOf(cluster)), sentence);
  });
}

t.test('17 healthy groups fit a screen, and --groups shows each', async (t) => {
  const lines = words(clusterOf());
  t.ok(lines.length < 24, `${lines.length} lines`);
  t.ok(lines.includes('meta, shards 1-16  led by node 2, term 3, voters 1 2 3'), lines.join('\n'));
  t.ok(Math.max(...lines.map((line) => line.length)) <= 120);
  const each = words(clusterOf(), true);
  t.ok(each.some((line) => line.startsWith('shard 16  led by node 2')));
  t.ok(each.length > 34);
});

t.test('a peer that is away is shown with the reason, or with the code of its refusal', (t) => {
  const told = (away: Partial<PeerState>) =>
    words(clusterOf({ peers: [peer(TWO!, { connected: false, ...away })] })).find((line) =>
      line.startsWith('peer 2'),
    );
  t.equal(told({}), 'peer 2  10.0.0.2:7400  away');
  t.equal(
    told({ trouble: 'nobodyListens' }),
    'peer 2  10.0.0.2:7400  away: nothing listens on its port',
  );
  t.equal(
    told({ trouble: 'PEER_WRONG_CLUSTER' }),
    'peer 2  10.0.0.2:7400  away: it refuses this node (PEER_WRONG_CLUSTER)',
  );
  t.end();
});

t.test('peers are sorted by name, and a node that just joined shows no members yet', (t) => {
  const tenth = peer(FOUR!);
  const peers = [{ ...tenth, node: { ...tenth.node, name: '10' } }, peer(THREE!), peer(TWO!)];
  const nobody = { voters: [], outgoing: [], learners: [] };
  const lines = words(clusterOf({ peers, groups: [groupOf(0, { members: nobody })] }));
  t.same(
    lines.filter((line) => line.startsWith('peer ')).map((line) => line.split(' ')[1]),
    ['2', '3', '10'],
  );
  t.ok(lines.includes('meta  no leader, term 3, members not known yet'), lines.join('\n'));
  t.end();
});

t.test('groups in different states are shown separately', async (t) => {
  const follower = (node: string, more: Partial<FollowerState> = {}): FollowerState => {
    return { node, matchIndex: 90, state: 'replicate', isLive: true, ...more };
  };
  const leading = { role: 'leader', leader: ONE! } as const;
  const election = {
    atMs: NOW_MS - 180_000,
    term: 3,
    leader: ONE!,
    reason: 'electionTimeout',
  } as const;
  const cluster = clusterOf({
    groups: [
      groupOf(0, { ...leading, election, followers: [follower(TWO!), follower(THREE!)] }),
      groupOf(1, { ...leading, followers: [follower(TWO!), follower(THREE!, { isLive: false })] }),
      groupOf(2, {
        ...leading,
        lastIndex: 900,
        followers: [follower(TWO!), follower(THREE!, { state: 'snapshot' })],
      }),
      groupOf(3),
      groupOf(4),
    ],
    peers: [peer(TWO!, AWAY), peer(THREE!, AWAY)],
  });
  const text = words(cluster).join('\n');
  t.match(text, 'meta  led by this node, term 3');
  t.match(text, 'node 2 is up to date; node 3 is up to date');
  t.match(words(cluster, true).join('\n'), 'node 2 is up to date (confirmed up to index 90)');
  t.match(text, 'node 1 was elected 3 min ago (no heartbeat from a leader)');
  t.match(text, 'node 3 does not answer');
  t.match(text, 'node 2 is 810 entries behind, at index 90; node 3 is receiving a snapshot');
  t.match(
    text,
    'No leader for shards 3-4: nodes 2 and 3 cannot be reached, and 2 of 3 are needed.',
  );
});

t.test('phrases', async (t) => {
  t.equal(groupsOf([0]), 'meta');
  t.equal(groupsOf([7]), 'shard 7');
  t.equal(groupsOf([0, 1, 2, 3, 9, 11, 12]), 'meta, shards 1-3, 9 and 11-12');
  t.same([500, 119_000, 120_000, 7_200_000, 172_800_000].map(durationOf), [
    '1 s',
    '119 s',
    '2 min',
    '2 h',
    '2 days',
  ]);
});

t.test('after a loss it names the page that fits one machine or several', async (t) => {
  const away = { connected: false };
  const apart = clusterOf({ peers: [peer(TWO!), peer(THREE!, away)] });
  t.match(words(apart).join('\n'), 'replace it (docs/operating/machines.md, "Lost data")');
  const here = ({ node, ...state }: PeerState) => {
    return { ...state, node: { ...node, peerAddress: '10.0.0.1:7401' } };
  };
  const together = { ...apart, peers: apart.peers.map(here) };
  t.match(words(together).join('\n'), 'replace it (docs/operating/operations.md)');
  const named = ({ node, ...state }: PeerState) => {
    return { ...state, node: { ...node, peerAddress: `node-${node.name}.peers:7400` } };
  };
  const self = { ...apart.self, peerAddress: 'node-1.peers:7400' };
  const inCompose = { ...apart, self, peers: apart.peers.map(named) };
  t.match(
    words(inCompose).join('\n'),
    'replace it (docs/operating/other-ways.md, "Backup and loss")',
  );
});

t.test('a wrong clock is the next step', async (t) => {
  t.match(words(clusterOf({ isClockOff: true })).at(-1), /^Next: the clock differs.*NTP/);
});

t.test('a machine that is cut off is told to repair the network first', async (t) => {
  const services = [
    { kind: 'mailbox', url: '10.0.0.1:7410', state: 'up', isOnlyCopy: true },
  ] as const;
  const next = (cluster: ClusterStatus) => {
    const sockets = { anonymous: 0, device: 0 };
    const status = { ready: false, pid: 7, unclaimed: false, sockets, cluster, services };
    return statusText({ status, stun: undefined, nowMs: NOW_MS, everyGroup: false });
  };
  const peers = [peer(TWO!, AWAY), peer(THREE!, AWAY)];
  const cutOff = next(clusterOf({ peers, groups: [groupOf(0)] }));
  t.match(cutOff, /^Next: nodes 2 and 3 are away.*repair the network/m);
  t.match(cutOff, /have one copy/);
  t.match(next(clusterOf({ peers: [peer(TWO!), peer(THREE!, AWAY)] })), /^Next: .*one copy/m);
});

t.test('a full disk comes before the one copy that it causes', async (t) => {
  const services = [
    { kind: 'mailbox', url: '10.0.0.1:7410', state: 'up', isOnlyCopy: true, trouble: 'full' },
  ] as const;
  const [sockets, cluster] = [
    { anonymous: 0, device: 0 },
    clusterOf({ peers: [peer(TWO!), peer(THREE!)] }),
  ];
  const status = { ready: true, pid: 7, unclaimed: false, sockets, cluster, services };
  const text = statusText({ status, stun: undefined, nowMs: NOW_MS, everyGroup: false });
  t.match(text, /^Next: the mailbox at 10.0.0.1:7410 takes nothing.*Free space/m);
});
