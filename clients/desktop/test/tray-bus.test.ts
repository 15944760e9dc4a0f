// The tray on Linux, as a panel and a notification service see it. The journey `desktop` has real ones.

import { join } from 'node:path';
import { Log } from '@rockpool/client-core';
import { until } from '@rockpool/system/testing';
import { createBroker, createClient, type Message, Variant } from 'dbus-native';
import t, { type Test } from 'tap';
import { BusIcon } from '../src/features/tray/bus-icon.ts';
import type { Menu } from '../src/features/tray/icon-messages.ts';
import { shortDirectory } from './kit/short-directory.ts';

const WATCHER = 'org.kde.StatusNotifierWatcher';
const NOTIFICATIONS = 'org.freedesktop.Notifications';
const NOTIFICATIONS_PATH = '/org/freedesktop/Notifications';
const MENU: Menu = {
  appearance: { isOnline: true, isPaused: false, hasUpdates: false, sync: undefined },
  count: '',
  lines: ['Connected'],
  actions: [{ id: 'pause', label: 'Pause' }],
};
const NOTICE = { tag: 'a', title: 'Club', body: 'Ada: <b>', publicBody: 'New', place: '/pools/1' };

async function startBus(t: Test, directory: string) {
  const broker = createBroker();
  await new Promise((resolve) => broker.listen({ socket: join(directory, 'bus') }, resolve));
  t.teardown(() => void broker.close());
  return broker;
}

function startIcon(t: Test, directory: string) {
  const events: string[] = [];
  const host = {
    log: new Log({ write: ({ message }) => events.push(message) }, 'tray'),
    onChosen: (action: string) => events.push(action),
    onClicked: (place: string) => events.push(place),
    showBySystem: () => events.push('by the system'),
  };
  const icon = new BusIcon(host, MENU, { XDG_RUNTIME_DIR: directory });
  t.teardown(() => icon.stop());
  return { icon, events, hears: (event: string) => until(() => events.includes(event)) };
}

/** A program that owns the name, and answers each of these methods with the number of the call. */
async function startService(t: Test, directory: string, name: string, ...methods: string[]) {
  const bus = createClient({ socket: join(directory, 'bus') });
  bus.connection.on('error', () => {});
  t.teardown(() => bus.close());
  const calls: Message[] = [];
  const path = name === WATCHER ? '/StatusNotifierWatcher' : NOTIFICATIONS_PATH;
  for (const method of methods)
    bus.setMethodCallHandler(path, name, method, [(...args) => calls.push(args.at(-1)), 'u']);
  await bus.requestName(name, 0);
  return { bus, calls };
}

async function startPanel(t: Test, directory: string) {
  const { bus, calls } = await startService(t, directory, WATCHER, 'RegisterStatusNotifierItem');
  const { sender: destination = '', body = [] } = await until(() => calls[0]);
  const call = (path: unknown, face: string, member: string, signature: string, body: unknown[]) =>
    bus.invoke({ destination, path: String(path), interface: face, member, signature, body });
  const item = () =>
    call(body[0], 'org.freedesktop.DBus.Properties', 'GetAll', 's', ['org.kde.StatusNotifierItem']);
  const menu = async (member: string, signature: string, ...values: unknown[]) =>
    call((await item()).Menu, 'com.canonical.dbusmenu', member, signature, values);
  return { bus, item, menu };
}

t.test('a panel that starts late, or again, gets the icon and its menu', async (t) => {
  const directory = shortDirectory(t);
  await startBus(t, directory);
  const { icon, events, hears } = startIcon(t, directory);
  await hears('No panel shows the tray icon yet.');
  await (await startPanel(t, directory)).bus.close();
  const { bus, item, menu } = await startPanel(t, directory);
  const [[width, , pixels]] = (await item()).IconPixmap;
  const middleOfLeftEdge = 4 * (32 * width + 3);
  t.same([...pixels.subarray(middleOfLeftEdge, middleOfLeftEdge + 4)], [255, 15, 118, 110]);
  const [, [, , items]] = await menu('GetLayout', 'iias', 0, -1, []);
  t.has(
    items.map(([, properties]: unknown[]) => properties),
    [{ label: 'Connected', enabled: false }, { type: 'separator' }, { label: 'Pause' }],
  );

  const signals: unknown[] = [];
  bus.connection.on('message', ({ member }) => signals.push(member));
  await bus.addMatch("type='signal'");
  const look = { ...MENU.appearance, sync: 'syncing' } as const;
  const actions = [{ id: 'quit', label: 'Quit' }] as const;
  icon.showMenu({ ...MENU, appearance: look, lines: ['Connected', 'Syncing'], actions });
  await until(() => ['NewIcon', 'NewToolTip', 'LayoutUpdated'].every((it) => signals.includes(it)));
  const { ToolTip, IconPixmap } = await item();
  t.equal(ToolTip.at(-1), 'Connected\nSyncing');
  t.notOk(pixels.equals(IconPixmap[0][2]));
  for (const event of ['hovered', 'clicked'])
    await menu('Event', 'isvu', items.at(-1)[0], event, new Variant('i', 0), 0);
  t.same(events.slice(1), ['pause'], 'a click in the former menu does what that has said');
});

t.test('the icon returns on the bus of the next login', async (t) => {
  const directory = shortDirectory(t);
  const former = await startBus(t, directory);
  startIcon(t, directory);
  await startPanel(t, directory);
  await new Promise<void>((resolve) => former.close(resolve));
  await startBus(t, directory);
  t.equal((await (await startPanel(t, directory)).item()).Title, 'Rockpool');
});

t.test('a notification has its text, opens its place, and is taken back', async (t) => {
  const directory = shortDirectory(t);
  await startBus(t, directory);
  const { icon, hears } = startIcon(t, directory);
  icon.show(NOTICE);
  await hears('by the system');
  const start = () => startService(t, directory, NOTIFICATIONS, 'Notify', 'CloseNotification');
  const { bus, calls } = await start();
  icon.show(NOTICE);
  icon.close(NOTICE.tag);
  await until(() => calls.length === 2);
  t.same(calls[0]?.body?.slice(3, 5), ['Club', 'Ada: &lt;b&gt;']);
  t.has(calls[1], { member: 'CloseNotification', body: [1] });
  icon.show(NOTICE);
  await until(() => calls.length === 3);
  bus.sendSignal(NOTIFICATIONS_PATH, NOTIFICATIONS, 'ActionInvoked', 'us', [3, 'default']);
  await hears('/pools/1');

  await bus.close();
  const next = await start();
  await startPanel(t, directory);
  icon.show(NOTICE);
  t.equal((await until(() => next.calls[0])).member, 'Notify', 'the former id is not closed');
  icon.show({ ...NOTICE, tag: 'b' });
  await until(() => next.calls.length === 2);
  icon.stop();
  t.has(await until(() => next.calls[2]), { member: 'CloseNotification', body: [1] });
});

t.test('without a bus, a program of the system notifies', async (t) => {
  const { icon, events, hears } = startIcon(t, shortDirectory(t));
  icon.show(NOTICE);
  await hears('by the system');
  icon.showMenu(MENU);
  t.same(events, ['No panel shows the tray icon yet.', 'by the system']);
});
