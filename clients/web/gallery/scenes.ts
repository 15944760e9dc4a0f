import {
  CLIENT_ERRORS,
  type ClientView,
  type Entry,
  type FileEntry,
  type LinkingView,
  type PoolView,
} from '@rockpool/client-core';
import { appScenes } from './app-scenes.tsx';
import { bannerScenes } from './banner-scenes.tsx';
import { boardScenes } from './board-scenes.ts';
import { chatScenes } from './chat-scenes.ts';
import { ada, leo, members, relayed, unreachable, withoutRelay } from './example-members.ts';
import { NEW_DEVICE_CODE } from './fake-rockpool.ts';
import { fileScenes } from './file-scenes.ts';
import { liveScenes } from './live-scenes.ts';
import { mailboxScenes } from './mailbox-scenes.ts';
import { messageScenes } from './message-scenes.ts';
import { notificationScenes } from './notification-scenes.ts';
import { DAY_MS, me, NOW_MS } from './own-devices.ts';
import { emptyOwnPool, ownPoolScenes } from './own-pool-scenes.ts';
import { poolScenes } from './pool-scenes.ts';
import { reachingScenes } from './reaching-scenes.ts';
import { removalScenes } from './removal-scenes.ts';
import { idAt, withUnread } from './unread.ts';

const MINUTE_MS = 60_000;

const blank: ClientView = {
  stage: 'signedOut',
  capabilities: { usable: true, thisDevice: true, phone: true, securityKey: true },
  arrival: { kind: 'none' },
  server: {
    status: 'online',
    node: '1',
    nodes: ['1', '2', '3'].map((name) => ({ name, up: true, justBack: false })),
    unclaimed: false,
  },
  pools: [],
  notices: [],
};

let next = 0;
function at(minutesAgo: number) {
  return { id: idAt(next++), deviceId: '', timeMs: NOW_MS - minutesAgo * MINUTE_MS };
}
function says(author: typeof ada, minutesAgo: number, text: string, heldByOthers = 2): Entry {
  const mine = author.userId === me.userId;
  return { ...at(minutesAgo), kind: 'text', author, mine, text, heldByOthers };
}
function file(
  author: typeof ada,
  name: string,
  size: number,
  transfer: Partial<FileEntry['transfer']>,
): FileEntry {
  return {
    ...at(3),
    deviceId: author.userId === me.userId ? me.deviceId : '',
    kind: 'file',
    author,
    mine: author.userId === me.userId,
    heldByOthers: 1,
    name,
    size,
    mediaType: 'application/octet-stream',
    transfer: {
      state: 'complete',
      bytesHeld: size,
      bytesPerSecond: 0,
      sources: [],
      bytesThroughServer: 0,
      delivery: { devices: 0, bytes: 0 },
      completeOn: 1,
      bytesSent: 0,
      ...transfer,
    },
  };
}

const entries: readonly Entry[] = [
  { ...at(1500), kind: 'joined', author: ada, mine: false, heldByOthers: 0 },
  says(ada, 1499, 'Hello! One prompt and I was in. Where do I put the pictures?'),
  says(me, 1498, 'Just drop them here.\nThey go straight to your devices.'),
  { ...at(40), kind: 'joined', author: leo, mine: false, heldByOthers: 0 },
  {
    ...at(39),
    kind: 'renamed',
    author: leo,
    mine: false,
    heldByOthers: 0,
    nameBefore: 'Jaunty Seal',
    name: leo.name,
  },
  {
    ...at(38),
    kind: 'membership',
    change: 'owner',
    author: leo,
    by: { ...me, isMe: true },
    mine: false,
    heldByOthers: 0,
  },
  says(leo, 39, 'The boat leaves at nine on Saturday, see https://example.org/boats'),
  says(me, 12, 'Will do, and https://example.org/tides says high water', 1),
  file(ada, 'harbour-film.mp4', 209_715_200, {
    state: 'receiving',
    bytesHeld: 88_000_000,
    bytesPerSecond: 11_400_000,
    secondsLeft: 11,
    sources: [ada.name],
  }),
  file(me, 'packing-list.pdf', 182_400, {
    completeOn: 2,
    bytesSent: 182_400,
    sources: [ada.name],
  }),
  file(leo, 'old-photos.zip', 1_900_000_000, { state: 'waiting', onRequest: true }),
  says(me, 0, 'This one is still only here', 0),
];

const talk = entries.filter(({ kind }) => kind !== 'file');
const files = entries.filter((entry) => entry.kind === 'file');

const pool: PoolView = {
  id: 'p1',
  name: 'Island weekend',
  hue: 196,
  role: 'owner',
  members,
  entries,
  files,
  unread: 0,
  ignored: {},
  invites: [{ id: 'i1', usesLeft: 1, expiryMs: NOW_MS + 5 * DAY_MS }],
};
const names = { pool: pool.name, by: ada.name };
/** Nobody else has been online since the person joined. */
const justJoined: PoolView = {
  ...pool,
  hasInventedName: true,
  invitedAs: names,
  role: 'member',
  members: pool.members.map((it) =>
    it.isMe
      ? it
      : {
          ...it,
          hasInventedName: true,
          isNameUnknown: true,
          online: false,
          devices: it.devices.map((device) => ({ ...device, path: 'offline' })),
        },
  ),
  entries: [says(me, 1, 'Hello, everybody!', 0)],
  files: [],
};
const second: PoolView = {
  ...pool,
  id: 'p2',
  name: 'Quiet Lagoon',
  hue: 48,
  entries: [says(leo, 90, 'Low tide at six')],
  files: [],
  unread: 3,
  ignored: {},
};

/** Six files that were sent at once. */
const arriving = Array.from({ length: 6 }, (_, i) => {
  const isReceived = i < 3;
  return file(ada, `harbour-${i + 1}.mp4`, 40_000_000, {
    state: isReceived ? 'receiving' : 'waiting',
    bytesHeld: isReceived ? 12_000_000 : 0,
    bytesPerSecond: isReceived ? 3_000_000 : 0,
    ...(isReceived ? { sources: [ada.name] } : { queued: true }),
  });
});
const manyPools = Array.from({ length: 7 }, (_, i) => ({
  ...second,
  id: `many${i}`,
  name: `Tide table ${i + 1}`,
}));

const manyEntries = Array.from({ length: 10_000 }, (_, i) => {
  const more = i % 3 === 1 ? `, ${'with a lot to say '.repeat(12)}` : '';
  const text = `Message number ${i + 1} of a long conversation${more}`;
  return says(i % 3 === 0 ? me : ada, 10_000 - i, text);
});

const signedIn: ClientView = { ...blank, stage: 'signedIn', me, pools: [pool, second] };
const home: ClientView = { ...signedIn, ownPool: emptyOwnPool };

const expiryMs = NOW_MS + 100_000;
const comparing = { step: 'comparing', digits: '402718', answered: false, expiryMs } as const;
const agent = { kind: 'anchor', address: '192.0.2.71', nearby: true } as const;
const rented = { ...agent, address: '2001:db8:85a3:8d3:1319:8a2e:370:7348', nearby: false };
const link = `http://localhost:8080/#link=${'pGF2AWRwb29sghk0'.repeat(5)}`;

/** The view of a device of the account while it adds another one. */
function accountDeviceView(linking: LinkingView): ClientView {
  return { ...home, arrival: { kind: 'newDevice' }, linking };
}
/** The view of the new device. */
function newDeviceView(linking: LinkingView): ClientView {
  return { ...blank, linking };
}

const unclaimed: ClientView = { ...blank, server: { ...blank.server, unclaimed: true } };

const screens: Readonly<Record<string, ClientView>> = {
  components: home,
  'phone-welcome': blank,
  welcome: blank,
  'account-closed': blank,
  'sign-in-ended': { ...blank, signInEndedMs: NOW_MS - DAY_MS },
  unclaimed,
  'first-admin': { ...unclaimed, arrival: { kind: 'firstAdmin' } },
  'first-admin-used': { ...blank, arrival: { kind: 'firstAdmin' } },
  invited: { ...blank, arrival: { kind: 'invite', poolId: 'p2' } },
  'invited-by-name': { ...blank, arrival: { kind: 'invite', poolId: 'p2', names } },
  broken: {
    ...blank,
    arrival: {
      kind: 'broken',
      reason: 'This invite link is not complete. Ask for the link once more.',
    },
  },
  offline: { ...blank, server: { ...blank.server, status: 'offline' } },
  blocked: {
    ...blank,
    stage: 'blocked',
    capabilities: {
      usable: false,
      thisDevice: false,
      phone: false,
      securityKey: false,
      blockedBy: {
        reason: 'This device could not read or write its storage.',
        remedy: 'Free some space, allow storage for this page, and reload it.',
      },
    },
  },
  locked: blank,
  'browser-locked': home,
  'browser-locked-by-removed-passkey': { ...home, me: { ...me, passkeys: me.passkeys.slice(1) } },
  'no-pools': { ...home, pools: [] },
  'empty-pool': {
    ...home,
    pools: [{ ...pool, entries: [], files: [], members: members.slice(0, 1) }],
  },
  conversation: home,
  'several-owners': {
    ...home,
    pools: [{ ...pool, members: members.map((it) => ({ ...it, role: 'owner' as const })) }],
  },
  'files-stopped': {
    ...home,
    me: { ...me, firstSync: { deviceIds: ['d7'], poolIds: [] } },
    pools: [{ ...pool, entries: talk.filter(({ mine }) => !mine), files: [] }],
  },
  ...messageScenes(home, pool),
  ...mailboxScenes(home, pool),
  ...ownPoolScenes(home, pool, second),
  ...notificationScenes(home),
  ...appScenes(home),
  ...boardScenes(home, pool),
  ...liveScenes(home, pool),
  ...fileScenes(home, pool),
  ...chatScenes(home, pool),
  ...poolScenes(home, pool),
  ...reachingScenes(home, pool),
  ...removalScenes(home, pool),
  'people-ignored': {
    ...home,
    pools: [
      {
        ...pool,
        ignored: {
          [ada.userId]: { ...ada, how: 'blocked' },
          former: { userId: 'former', name: 'Jaunty Seal', hue: 120, how: 'muted' },
        },
      },
    ],
  },
  busy: {
    ...home,
    pools: [{ ...pool, entries: [...talk, ...arriving], files: arriving }, ...manyPools],
  },
  'node-stopped': {
    ...home,
    server: {
      ...home.server,
      nodes: ['1', '2', '3'].map((name) => ({ name, up: name !== '2', justBack: false })),
    },
    notices: [{ id: 1, tone: 'info', text: 'Node 2 stopped; no action needed' }],
  },
  unreachable: {
    ...home,
    pools: [{ ...pool, members: [...members.slice(0, 1), unreachable] }],
  },
  hidden: {
    ...home,
    me: { ...me, hidesAddress: true },
    pools: [{ ...pool, entries: talk, members: [...members.slice(0, 1), relayed] }],
  },
  'hidden-no-relay': {
    ...home,
    me: {
      ...me,
      hidesAddress: true,
      cannotConnect:
        'This device hides its network address, and your server does not pass its data on. So it cannot connect to any other device. Ask whoever runs the server to turn that on, or stop hiding the address.',
    },
    pools: [{ ...pool, entries: talk, members: [...members.slice(0, 1), withoutRelay] }],
  },
  'after-restore': { ...home, server: { ...home.server, graceEndsMs: NOW_MS + DAY_MS } },
  outdated: {
    ...home,
    server: {
      ...home.server,
      status: 'offline',
      versionError: { code: 'CLIENT_OUTDATED', ...CLIENT_ERRORS.CLIENT_OUTDATED },
    },
  },
  'other-cluster': { ...home, server: { ...home.server, status: 'offline', isOtherCluster: true } },
  'paper-key-used': {
    ...home,
    me: {
      ...me,
      paperKeyMs: NOW_MS - DAY_MS,
      paperKeyUsedMs: NOW_MS,
    },
  },
  'only-paper': {
    ...home,
    me: { ...me, passkeys: [], paperKeyMs: NOW_MS, isPaperKeyEnough: true },
  },
  'borrowed-welcome': blank,
  borrowed: { ...signedIn, me: { ...me, temporaryUntilMs: NOW_MS + 60 * MINUTE_MS } },
  'shut-out': { ...home, server: { ...home.server, status: 'offline', isDeviceUnknown: true } },
  moved: { ...home, server: { ...home.server, movedTo: 'https://pool.example.net' } },
  'servers-behind': { ...home, server: { ...home.server, isBehind: true } },
  suspended: { ...home, server: { ...home.server, status: 'offline', isSuspended: true } },
  admin: { ...home, server: { ...home.server, isAdmin: true } },
  'admin-trouble': { ...home, server: { ...home.server, isAdmin: true, mayLackMajority: true } },
  'open-to-everybody': { ...blank, server: { ...blank.server, register: 'everybody' } },
  'invited-in-vain': {
    ...blank,
    arrival: { kind: 'invite', poolId: 'p2' },
    server: { ...blank.server, register: 'admin' },
  },
  tunnel: {
    ...home,
    server: { ...home.server, status: 'offline' },
    pools: [justJoined],
    notices: [
      {
        id: 1,
        tone: 'bad',
        text: 'The servers are out of reach.',
        wording: { text: [{ id: 'serversUnreachable' }] },
      },
    ],
  },
  'servers-gone': { ...home, server: { ...home.server, status: 'offline' } },
  alarm: {
    ...home,
    pools: [
      {
        ...pool,
        alarm: {
          level: 'stop',
          message:
            'This device received two different histories of this pool or of a member. Either this is an attack, or the ' +
            'servers were restored from an older state. Sending is paused. Before you go on, compare the list of members ' +
            'with another member, and ask whoever runs the servers.',
        },
      },
      second,
    ],
  },
  'join-another': {
    ...home,
    arrival: { kind: 'invite', poolId: 'p9', names },
  },
  newcomer: { ...home, pools: [justJoined] },
  'reading-pools': { ...home, me: { ...me, isReadingPools: true }, pools: [] },
  whispered: {
    ...home,
    pools: [
      {
        ...pool,
        files: [],
        entries: [
          says(me, 9, 'Who brings a cake?'),
          { ...says(ada, 2, 'I do, but it is a surprise'), whisperTo: me } as Entry,
        ],
      },
    ],
  },
  'add-scanned': { ...home, arrival: { kind: 'newDevice' } },
  'add-finding': accountDeviceView({ step: 'finding' }),
  'add-comparing': accountDeviceView({ ...comparing, other: agent }),
  'add-elsewhere': accountDeviceView({ ...comparing, other: rented }),
  'add-answered': accountDeviceView({ ...comparing, answered: true, other: agent }),
  'add-adding': accountDeviceView({ step: 'adding' }),
  'device-added': {
    ...home,
    notices: [
      {
        id: 1,
        tone: 'info',
        text: 'Another of your devices is adding a new device to your account.',
      },
      { id: 2, tone: 'info', text: 'An always-on device was added to your account.' },
    ],
  },
  'sign-in-to-add': { ...blank, arrival: { kind: 'newDevice' } },
  'link-opening': newDeviceView({ step: 'opening' }),
  'link-waiting': newDeviceView({ step: 'waiting', code: NEW_DEVICE_CODE, link, expiryMs }),
  'link-comparing': newDeviceView(comparing),
  'link-answered': newDeviceView({ ...comparing, answered: true }),
  'link-adding': newDeviceView({ step: 'adding' }),
  long: { ...home, pools: [{ ...pool, entries: manyEntries }] },
  'long-more': {
    ...home,
    pools: [
      withUnread(
        { ...pool, entries: [...manyEntries, says(ada, 0, 'Hello?'), says(ada, 0, 'Yes')] },
        2,
      ),
    ],
  },
  // The same conversation on a device that has received only the end of it so far.
  'long-last': { ...home, pools: [{ ...pool, entries: manyEntries.slice(-1) }] },
  'long-recent': { ...home, pools: [{ ...pool, entries: manyEntries.slice(-250) }] },
};

export const scenes = { ...screens, ...bannerScenes(screens) };
