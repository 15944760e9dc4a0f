import type { ClientView, Entry, PoolView } from '@rockpool/client-core';
import {
  hasExpired,
  isQuietNow,
  UpdateWatcher,
  unreadCount,
  withdrawnIds,
} from '@rockpool/client-core/updates';
import { encodeRecordHeader, joinRecord } from '@rockpool/protocol';
import t from 'tap';
import { subscribe } from '../src/features/notifications/push-subscription.ts';
import { applyPushedRecords } from '../src/features/notifications/pushed-records.ts';
import {
  isReminderDue,
  type NotifiedMessage,
  type State,
  showMessage,
  showUpdate,
  targetOf,
  withPush,
} from '../src/platform/service-worker/notifications.ts';
import { currentCallState, withPushedRing } from '../src/platform/service-worker/pushed-call.ts';
import { hasEditOrDeletion } from '../src/platform/service-worker/pushed-revisions.ts';

const START_MS = 1_000_000;
const ada = { userId: 'ada', name: 'Ada', hue: 0 };
const empty = { id: 'p', members: [], entries: [], files: [], unread: 0, ignored: {} };

/** Each entry has a log of its own, and the last ones are unread. */
function poolWith(changes: object): PoolView {
  const pool = { ...empty, ...changes } as unknown as PoolView;
  const unread = pool.entries.slice(Math.max(0, pool.entries.length - pool.unread));
  const runs = unread.map(({ id }) => [`${nameOf(id)}/log`, [[0, 1]]]);
  return { unreadRuns: Object.fromEntries(runs), ...pool };
}
const nameOf = (entryId: string) => entryId.replace('-log-0', '');
const viewOf = (pool: PoolView, more = {}) =>
  ({
    me: { userId: 'ben', name: 'Ben', deviceId: 'here' },
    server: {},
    pools: [pool],
    ...more,
  }) as unknown as ClientView;
const says = (text: string, changes = {}) =>
  ({
    id: `${text}-log-0`,
    kind: 'text',
    text,
    author: ada,
    timeMs: START_MS + 1,
    ...changes,
  }) as Entry;

function updatesOf(before: object, after: object, view = {}) {
  const watcher = new UpdateWatcher();
  watcher.next(viewOf(poolWith(before), view), START_MS);
  const { messages, downloads } = watcher.next(viewOf(poolWith(after), view), START_MS + 5);
  return [...messages, ...downloads].map(({ entry }) => nameOf(entry.id));
}

t.test('of new messages the newest wanted one is told', async (t) => {
  const entries = [says('@Ben look'), says('hello')];
  const told = (changes: object) => updatesOf({}, { entries, unread: 2, ...changes });
  t.same(told({}), ['hello']);
  t.same(told({ members: Array(8).fill(ada) }), ['hello']);
  t.same(told({ members: Array(9).fill(ada) }), ['hello']);
  t.same(told({ notifyLevel: 'mentions' }), ['@Ben look']);
  t.same(told({ notifyLevel: 'none' }), []);
  t.same(told({ ignored: { ada: { ...ada, how: 'muted' } } }), []);
  t.same(told({ unread: 0 }), [], 'seen here or on another device');
  t.same(
    told({ unread: 1, unreadRuns: { '@Ben look/log': [[0, 1]] } }),
    ['@Ben look'],
    'a late one',
  );
});

t.test('history, own messages and changes of members are not told', async (t) => {
  const old = { timeMs: START_MS - 1 };
  for (const changes of [old, { wasStored: true }, { mine: true }, { kind: 'joined' }]) {
    t.same(updatesOf({}, { entries: [says('x', changes)], unread: 1 }), []);
  }
  const entries = [says('x')];
  t.same(updatesOf({ entries }, { entries, unread: 1 }), []);
  t.same(updatesOf({ id: 'other' }, { entries, unread: 1 }), [], 'a pool that has just come');
  const ahead = { server: { clockAheadMs: 60_000 } };
  t.same(
    updatesOf({}, { entries: [says('x', old)], unread: 1 }, ahead),
    ['x'],
    'a wrong clock here',
  );
});

t.test('whispers, tags and the name in this pool count as mentions', async (t) => {
  const told = (entry: Entry, members: object[] = []) =>
    updatesOf({}, { entries: [entry], unread: 1, notifyLevel: 'mentions', members });
  t.same(told(says('psst', { whisperTo: { userId: 'ben' } })), ['psst']);
  t.same(told(says('look', { mentions: ['ben'] })), ['look']);
  t.same(told(says('@Ben', { mentions: ['other'] })), []);
  t.same(told(says('@Skipper'), [{ userId: 'ben', name: 'Skipper', isMe: true }]), ['@Skipper']);
});

t.test('a mention that arrives after its text is told once, while it is unread', async (t) => {
  const [plain, tagged] = [says('look'), says('look', { mentions: ['ben'] })];
  const told = (from: Entry[], to: Entry[], notifyLevel = 'mentions') =>
    updatesOf({ entries: from, unread: 1 }, { entries: to, unread: 1, notifyLevel });
  t.same(told([plain], [tagged]), ['look']);
  t.same(told([tagged], [{ ...tagged }]), []);
  t.same(told([plain], [tagged], 'all'), [], 'it was told with its text');
  t.same(told([plain, says('later')], [tagged, says('later')]), [], 'it was read');
});

t.test('edits, retractions and unpermitted messages are not told', async (t) => {
  const edited = says('x', { text: '@Ben', versions: [] });
  const before = { entries: [says('x')], unread: 1 };
  t.same(updatesOf(before, { entries: [edited], unread: 1, notifyLevel: 'mentions' }), []);
  const entries = [says('x', { kind: 'retracted' }), says('y', { isUnpermitted: true })];
  t.same(updatesOf({}, { entries, unread: 1 }), []);
  t.same(withdrawnIds(poolWith({ entries: [...entries, says('z')] })).map(nameOf), ['x', 'y']);
  t.same(
    updatesOf(before, { entries: [...entries, says('z')], unread: 1 }),
    ['z'],
    'the same count',
  );
});

t.test('a notification ends with the shorter of the two limits on keeping', async (t) => {
  const afterTwoDays = (changes: object) => hasExpired(poolWith(changes), 0, 48 * 3_600_000);
  t.equal(afterTwoDays({}), false);
  t.equal(afterTwoDays({ rules: { keptDays: 0 }, keptDaysHere: 3 }), false);
  t.equal(afterTwoDays({ rules: { keptDays: 1 }, keptDaysHere: 3 }), true);
  t.equal(afterTwoDays({ rules: { keptDays: 3 }, keptDaysHere: 1 }), true);
});

t.test('a download is told once it is complete, unless it is tiny or no download', async (t) => {
  const told = (from: string, to: string, changes = {}) => {
    const file = (state: string) => says('f', { size: 9e6, transfer: { state }, ...changes });
    return updatesOf({ files: [file(from)] }, { files: [file(to)] });
  };
  t.same(told('receiving', 'complete'), ['f']);
  t.same(told('receiving', 'failed'), []);
  t.same(told('complete', 'complete'), []);
  t.same(told('receiving', 'complete', { size: 1e5 }), []);
  t.same(told('receiving', 'complete', { deviceId: 'here' }), []);
});

t.test('the count leaves out pools of which the person wants nothing', async (t) => {
  const pools = [poolWith({ unread: 2 }), poolWith({ unread: 4, notifyLevel: 'none' })];
  t.equal(unreadCount(viewOf(poolWith({}), { pools, ownPool: poolWith({ unread: 1 }) })), 3);
});

t.test('quiet hours go by the clock of this device', async (t) => {
  const view = viewOf(poolWith({}), { me: { quietHours: { from: 22 * 60, to: 7 * 60 } } });
  t.equal(isQuietNow(view, new Date(2026, 5, 1, 23).getTime()), true);
  t.equal(isQuietNow(view, new Date(2026, 5, 1, 8).getTime()), false);
});

t.test('a notification has text only if that is wanted, and rings once', async (t) => {
  Object.assign(globalThis, { Notification: { prototype: { renotify: false } } });
  const shown: (NotificationOptions & { title: string })[] = [];
  const worker = {
    showNotification: async (title: string, options = {}) =>
      void shown.unshift({ title, ...options }),
    getNotifications: async () => shown as unknown as Notification[],
  };
  const words = { text: '{author}: {text}', file: '', hidden: 'New message' };
  const message = {
    kind: 'text',
    poolName: 'Harbour',
    author: '{text}',
    text: '$& \u202ehi',
  } as const;
  const show = (entryId: string, showsText: boolean) =>
    showMessage(worker, { poolId: 'p', entryId }, message, { showsText, words });
  await show('1', true);
  t.match(shown[0], { title: 'Harbour', body: '{text}: $& hi', tag: 'p' });
  await show('1', true);
  t.match(shown[0], { renotify: false });
  await show('2', false);
  t.match(shown[0], { title: 'Rockpool', body: 'New message', renotify: true });
  await showMessage(worker, {}, message, undefined);
  t.notMatch(JSON.stringify(shown.slice(0, 2)), /Harbour|hi"/);
  await showMessage(worker, {}, undefined, undefined);
  t.match(shown[0], { renotify: true }, 'each push without a message is news');
});

t.test(
  '[RING-4] a call is named also without text, and is missed if its push is late',
  async (t) => {
    const ringing = { state: 'ringing', until: 45_000 } as const;
    t.same(
      [currentCallState(ringing, 44_000), currentCallState(ringing, 46_000)],
      ['ringing', 'missed'],
    );
    t.same(
      [currentCallState(ringing, 99_000, 60_000), currentCallState(ringing, 0, -60_000)],
      ['ringing', 'missed'],
    );
    Object.assign(globalThis, { Notification: { prototype: { renotify: false } } });
    const shown: object[] = [];
    const worker = {
      showNotification: async (title: string, options = {}) =>
        void shown.push({ title, ...options }),
      getNotifications: async () => [],
    };
    const calls = { ringing: 'Incoming call', missed: 'Missed call', answered: 'Answered' };
    const message = { kind: 'text', poolName: 'Harbour', author: 'Ada', text: '' } as const;
    for (const call of ['ringing', 'answered'] as const)
      await showMessage(worker, {}, { ...message, call }, { ...STATE, showsText: false, calls });
    t.has(shown, [
      { title: 'Rockpool', body: 'Incoming call', requireInteraction: true },
      { body: 'Answered', requireInteraction: false, silent: true },
    ]);
  },
);

t.test('[RING-4] the sixth call of one person within an hour is shown silently', async (t) => {
  const HOUR_MS = 3_600_000;
  const five = [0, 1, 2, 3, 4].reduce((rings, ms) => withPushedRing(rings, 'ada', ms) ?? {}, {});
  t.equal(withPushedRing(five, 'ada', 5), undefined);
  t.same(withPushedRing(five, 'ben', 5), { ada: [0, 1, 2, 3, 4], ben: [5] });
  t.same(withPushedRing(five, 'ada', HOUR_MS), { ada: [1, 2, 3, 4, HOUR_MS] });
  t.same(withPushedRing(five, 'ben', 2 * HOUR_MS), { ben: [2 * HOUR_MS] });
  Object.assign(globalThis, { Notification: { prototype: { renotify: false } } });
  const shown: object[] = [];
  const worker = {
    showNotification: async (_title: string, options = {}) => void shown.push(options),
    getNotifications: async () => [],
  };
  const message = { kind: 'text', poolName: 'Harbour', author: 'Ada', text: '' } as const;
  await showMessage(worker, {}, { ...message, call: 'ringing', isSilenced: true }, STATE);
  t.has(shown, [{ requireInteraction: false, silent: true }]);
});

t.test('without renotify, a message has its own tag and closes the older ones', async (t) => {
  Object.assign(globalThis, { Notification: { prototype: {} } });
  const shown = new Map<string, object>();
  const worker = {
    showNotification: async (
      _title: string,
      { tag = '', data, silent }: NotificationOptions = {},
    ) => void shown.set(tag, { data, silent, close: () => shown.delete(tag) }),
    getNotifications: async () => [...shown.values()] as Notification[],
  };
  for (const [poolId, entryId] of [
    ['p', '1'],
    ['q', '2'],
    ['p', '3'],
    ['p', '3'],
  ] as const) {
    await showUpdate(worker, { poolId, entryId }, { body: '' });
  }
  t.same([...shown.keys()], ['q/2', 'p/3']);
  t.has([...shown.values()], [{ silent: undefined }, { silent: true }], 'each sounds once');
});

t.test(
  'the browser subscribes anew when the servers have another key, or its subscription has ended',
  async (t) => {
    const steps: string[] = [];
    let key: Uint8Array | undefined = Uint8Array.of(1);
    const ended = new Set<string>();
    const subscription = {
      endpoint: 'https://push.example/1',
      options: { applicationServerKey: Uint8Array.of(1).buffer },
      getKey: () => new ArrayBuffer(1),
      unsubscribe: async () => steps.push('unsubscribe'),
    } as unknown as PushSubscription;
    const manager = {
      getSubscription: async () => subscription,
      subscribe: async () => subscription,
    };
    const rockpool = {
      pushKey: async () => ({ ok: true, value: key }) as const,
      hasPushEnded: async (endpoint: string) =>
        ({ ok: true, value: ended.delete(endpoint) }) as const,
      setPushSubscription: async (told?: object) => {
        steps.push(told ? 'tell' : 'take back');
        return { ok: true, value: undefined } as const;
      },
    };
    const visit = async () => [await subscribe(rockpool, manager), ...steps.splice(0)];
    t.same(await visit(), ['on', 'tell']);
    ended.add(subscription.endpoint);
    t.same(await visit(), ['on', 'unsubscribe', 'tell']);
    key = Uint8Array.of(2);
    t.same(await visit(), ['on', 'unsubscribe', 'tell']);
    key = undefined;
    t.same(await visit(), ['unoffered', 'take back', 'unsubscribe']);
  },
);

const STATE: State = { showsText: true, words: { text: '', file: '', hidden: '' }, unread: 0 };
const pushOf = (id: string, pool = 'p') => ({ id, pool, records: [{ record: Uint8Array.of(1) }] });

t.test('[PUSH-10] the worker keeps the newest pushes, and none while locked', async (t) => {
  t.same(withPush(STATE, 1, pushOf('a')), { ...STATE, unread: 1 });
  let state: State = { ...STATE, pushed: [] };
  for (let at = 0; at < 300; at++) state = withPush(state, 1, pushOf(`${at}`));
  t.same([state.unread, state.pushed?.length, state.pushed?.at(-1)?.id], [300, 256, '299']);
});

t.test('the worker finds the deletions and edits among pushed records', async (t) => {
  const [id, incarnation] = [new Uint8Array(32), new Uint8Array(16)];
  const fields = {
    ...{ pool: id, device: id, incarnation, seq: 0, previous: id, ms: START_MS, counter: 0 },
    ...{ poolSeq: 0, poolHead: id, content: id },
  };
  const wire = (header: Uint8Array) => ({ record: joinRecord(header, new Uint8Array(64)) });
  const text = wire(encodeRecordHeader({ ...fields, kind: 'text' }));
  const after = (kind: string) => [text, wire(encodeRecordHeader({ ...fields, kind, flags: 0 }))];
  const pushes = [after('retract'), after('edit'), after('reaction'), pushOf('garbled').records];
  t.same(pushes.map(hasEditOrDeletion), [true, true, false, false]);
});

t.test('[PUSH-10] a page deletes the pushes that the engine has judged', async (t) => {
  let state: State | undefined = {
    ...STATE,
    pushed: [pushOf('a'), pushOf('b'), pushOf('unjudged', 'q'), pushOf('left', 'r')],
  };
  let status = 'offline';
  const received: number[] = [];
  const rockpool = {
    view: () => ({ pools: [{ id: 'p' }, { id: 'q' }], server: { status } }),
    receivePushed: async (poolId: string, records: readonly unknown[]) => {
      if (received.push(records.length) === 1) state = state && withPush(state, 1, pushOf('new'));
      return { ok: poolId === 'p' || status === 'online' };
    },
  } as unknown as Parameters<typeof applyPushedRecords>[0];
  const take = async () => {
    await applyPushedRecords(rockpool, async (change) => {
      state = change(state);
      return state;
    });
    return state?.pushed?.map(({ id }) => id);
  };
  t.same(
    [await take(), received],
    [
      ['unjudged', 'left', 'new'],
      [2, 1],
    ],
  );
  status = 'online';
  t.same(await take(), []);
  const aged = (id: string, days: number) => ({
    ...pushOf(id, id),
    timeMs: Date.now() - days * 86_400_000,
  });
  state = { ...STATE, pushed: [aged('invited', 364), aged('expired', 366)] };
  t.same(await take(), ['invited'], '[CHAT-11] that of a chat which is not joined yet stays');
});

t.test('[PUSH-14] notifications name albums and recordings, and show no invite', async (t) => {
  Object.assign(globalThis, { Notification: { prototype: { renotify: false } } });
  const words = { text: '{author}: {text}', file: '{author} sent {text}', hidden: '' };
  const subjects = {
    photos: ['1 photo', '2 photos'],
    videos: [],
    voice: ['Voice'],
    join: ['Hi'],
    deleted: ['Deleted'],
    test: [],
  };
  const shown = async (changes: Partial<NotifiedMessage>, saved: object = { subjects }) => {
    let line = '';
    const worker = {
      showNotification: async (title: string, { body }: NotificationOptions = {}) => {
        line = `${title} | ${body}`;
      },
      getNotifications: async () => [],
    };
    const message = { kind: 'file', poolName: 'Harbour', author: 'Ada', text: 'a.jpg' } as const;
    await showMessage(worker, {}, { ...message, ...changes }, { showsText: true, words, ...saved });
    return line;
  };
  const subject = { is: 'photos', count: 2 } as const;
  t.equal(await shown({ subject }), 'Harbour | Ada: 2 photos');
  t.equal(await shown({ subject }, {}), 'Harbour | Ada sent a.jpg', 'no page has saved the words');
  t.equal(await shown({ subject, kind: 'text', text: 'Sea' }), 'Harbour | Ada: 2 photos · Sea');
  t.equal(await shown({ subject: { is: 'voice', count: 1 }, poolName: 'Ada' }), 'Ada | Voice');
  t.equal(
    await shown({ subject: { is: 'join', count: 1 }, kind: 'text', text: '' }),
    'Harbour | Hi',
  );
  const deleted = { subject: { is: 'deleted', count: 1 }, kind: 'text', text: '…' } as const;
  t.equal(await shown(deleted), 'Harbour | Ada: Deleted');
  const owner = { kind: 'text', says: 'owner', text: 'An owner' } as const;
  t.equal(await shown(owner, { sayings: { owner: 'Inhaber' } }), 'Harbour | Ada: Inhaber');
  t.equal(await shown(owner), 'Harbour | Ada: An owner', '[PUSH-17] a name that is not known');
  const text = `Come: https://pool.example/#${'a'.repeat(250)} now`;
  t.equal(await shown({ kind: 'text', text }), 'Harbour | Ada: Come: https://pool.example/ now');
});

t.test('[PUSH-14] a page tells of an album once, of replies, and of no invite', async (t) => {
  const photo = (index: number, album: object | false = { id: 'a', index, count: 3 }) =>
    says(`photo${index}`, { kind: 'file', ...(album && { album }) });
  const told = (before: Entry[], entry: Entry, more = {}) =>
    updatesOf({ entries: before }, { entries: [...before, entry], unread: 1, ...more });
  t.same([told([], photo(0)), told([photo(0)], photo(1))], [['photo0'], []]);
  t.same(told([photo(0)], photo(1, false)), [], 'its note is still on its way');
  t.same(told([], says('invite', { isChatInvite: true })), []);
  const reply = says('yes', { replyTo: { author: { userId: 'ben' } } });
  t.same(told([], reply, { notifyLevel: 'mentions' }), ['yes']);
});

t.test('[PUSH-13] a device is reminded daily in its last two weeks', async (t) => {
  const DAY_MS = 24 * 3_600_000;
  const isDue = (day: number, remindedDay = 0) =>
    isReminderDue(
      { ...STATE, expiryMs: 90 * DAY_MS, remindedMs: remindedDay * DAY_MS },
      day * DAY_MS,
    );
  t.same(
    [isDue(75), isDue(77), isDue(77.5, 77), isDue(78, 77), isDue(91)],
    [false, true, false, true, false],
  );
});

t.test('[PUSH-17] a click on a push that tells of no message opens only its pool', async (t) => {
  const push = { pool: 'p', count: 0, kind: 'text', author: 'Ada', text: '' } as const;
  const state = { chats: { a1: 'chat' } } as unknown as State;
  const target = (entry: string, poolName: string) => targetOf({ ...push, entry, poolName }, state);
  for (const title of ['Ada', 'Harbour']) t.strictSame(target('000-00-0', title), { poolId: 'p' });
  t.same(target('a1-00-0', 'Harbour'), { poolId: 'p', entryId: 'a1-00-0' });
  t.same(target('a1-00-0', 'Ada'), { poolId: 'chat', entryId: 'a1-00-0' });
});
