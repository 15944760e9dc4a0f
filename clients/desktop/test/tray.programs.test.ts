// What the tray shows, and which notifications the agent gives while no window is open.

import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Log } from '@rockpool/client-core';
import { twoInAPool } from '@rockpool/client-core/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import type { OverallFolderState } from '../src/features/shared-folders/folder-rows.ts';
import { drawIcon } from '../src/features/tray/draw-icon.ts';
import { IconProcess } from '../src/features/tray/icon-process.ts';
import { menuOf } from '../src/features/tray/menu.ts';
import {
  GATHER_MS,
  type NotificationSettings,
  Notifier,
  RING_AGAIN_MS,
} from '../src/features/tray/notifier.ts';
import { iconOpener } from '../src/features/tray/open-icon.ts';
import { syncOf } from '../src/features/tray/sync-state.ts';
import { textsIn } from '../src/features/tray/texts.ts';

const ENGLISH = textsIn('en-GB');
const LOOK = { isOnline: true, isPaused: false, hasUpdates: false, sync: undefined };
const MENU = { appearance: LOOK, count: '', lines: [], actions: [] };

/** Ada writes, and Ben's agent notifies. */
async function notified(t: Test) {
  const { world, a, b } = await twoInAPool();
  t.teardown(() => Promise.all([a.stop(), b.stop()]));
  await a.succeeds(a.rockpool.renameMe('Ada', 10));
  await world.time.pass(1_000);
  const events: string[] = [];
  const notifier = new Notifier(world.time, {
    show: ({ title, body }) => events.push(`${title === b.pool.name ? 'pool' : title} | ${body}`),
    close: () => events.push('closed'),
  });
  const wishes: { -readonly [Key in keyof NotificationSettings]: NotificationSettings[Key] } = {
    notifies: true,
    showsText: true,
    texts: ENGLISH,
  };
  const update = () => notifier.update(b.view, wishes);
  b.rockpool.subscribe(update);
  update();
  /** Resolves to what has happened on Ben's screen since the last call. */
  const afterSaying = async (...texts: string[]) => {
    for (const text of texts) await a.sendText(text);
    await world.time.pass(GATHER_MS + 1_000);
    return events.splice(0);
  };
  return { a, b, wishes, afterSaying };
}

t.test('a burst of messages rings once, and a deleted one is taken off the screen', async (t) => {
  const { a, afterSaying } = await notified(t);
  t.strictSame(await afterSaying('one', 'two\u202e\u0007'), ['pool | Ada: two']);
  await a.succeeds(a.rockpool.retract(a.pool.id, a.pool.entries.at(-1)?.id ?? ''));
  t.strictSame(await afterSaying(), ['closed']);
});

t.test('what came while a window was open is not told, also after it has closed', async (t) => {
  const { wishes, afterSaying } = await notified(t);
  wishes.notifies = false;
  t.strictSame(await afterSaying('one'), []);
  wishes.notifies = true;
  t.strictSame(await afterSaying(), []);
  t.strictSame(await afterSaying('two'), ['pool | Ada: two']);
});

t.test('hidden texts hide the pool and the author too', async (t) => {
  const { wishes, afterSaying } = await notified(t);
  Object.assign(wishes, { showsText: false, texts: textsIn('de-AT') });
  t.strictSame(await afterSaying('secret'), ['Rockpool | Neue Nachricht']);
});

t.test("a pool's level, quiet hours and blocked people are obeyed", async (t) => {
  const { a, b, afterSaying } = await notified(t);
  await b.succeeds(b.rockpool.setNotifyLevel(b.pool.id, 'mentions'));
  t.strictSame(await afterSaying('hello'), []);
  t.strictSame(await afterSaying('@all hello'), ['pool | Ada: @all hello']);
  await b.succeeds(b.rockpool.setNotifyLevel(b.pool.id, 'all'));
  const now = new Date(b.world.time.nowMs());
  const from = now.getHours() * 60 + now.getMinutes();
  await b.succeeds(b.rockpool.setQuietHours({ from, to: (from + 60) % (24 * 60) }));
  t.strictSame(await afterSaying('at night'), []);
  await b.succeeds(b.rockpool.setQuietHours(undefined));
  await b.succeeds(b.rockpool.ignore(b.pool.id, a.view.me?.userId ?? '', 'blocked'));
  t.strictSame(await afterSaying('blocked'), ['closed']);
});

t.test('a call rings at once and repeatedly, has its actions, and is missed', async (t) => {
  const { a, b, afterSaying } = await notified(t);
  const media = { hasMicrophone: true, hasCamera: false, hasScreen: false };
  const events = { onState() {}, onSignal() {} };
  const call = await a.succeeds(a.rockpool.joinCall(a.pool.id, media, events));
  await a.succeeds(a.rockpool.ring(a.pool.id));
  await a.world.time.pass(RING_AGAIN_MS - GATHER_MS);
  t.strictSame(await afterSaying(), Array(2).fill('pool | Ada: Incoming call'));
  const menu = menuOf({ view: b.view, isPaused: false, needsAttention: false }, ENGLISH);
  t.has(menu, { lines: ['Incoming call'], actions: [{ id: 'call' }, { id: 'decline' }] });
  call.leave();
  t.strictSame(await afterSaying(), ['closed', 'pool | Ada: Missed call']);
  await a.world.time.pass(RING_AGAIN_MS);
  t.strictSame(await afterSaying(), []);
});

t.test('the menu says the state and the number of unread messages', async (t) => {
  const { b, afterSaying } = await notified(t);
  const facts = { isPaused: false, needsAttention: false };
  t.hasStrict(menuOf({ ...facts, view: b.view }, ENGLISH), {
    lines: ['Connected'],
    count: '',
    appearance: { hasUpdates: false },
  });
  await afterSaying('one', 'two');
  const view = { ...b.view, server: { ...b.view.server, status: 'offline' as const } };
  const menu = menuOf({ view, isPaused: true, needsAttention: true }, ENGLISH);
  t.strictSame(menu.lines, ['Offline', 'Transfers are paused', '2 unread messages']);
  t.strictSame(
    menu.actions.map(({ id }) => id),
    ['attention', 'open', 'resume', 'quit'],
  );
  t.strictSame(menu.appearance, {
    isOnline: false,
    isPaused: true,
    hasUpdates: true,
    sync: undefined,
  });
  t.hasStrict(menuOf({ ...facts, view: b.view, sync: 'syncing' }, ENGLISH), {
    lines: ['Connected', 'Folders are syncing …'],
    appearance: { sync: 'syncing' },
  });
});

t.test('the most urgent state of any folder is shown, each by its own icon', async (t) => {
  const folders = (...states: OverallFolderState[]) =>
    states.map((state) => ({ id: state, state }));
  const conflict = { id: 'upToDate', name: '', kind: 'conflicts', count: 1 } as const;
  const all = [
    syncOf([], [], true),
    syncOf(folders('upToDate'), [], false),
    syncOf(folders('upToDate', 'alone'), [], false),
    syncOf(folders('paused', 'working', 'alone'), [], false),
    syncOf(folders('working'), [], true),
    syncOf(folders('working', 'missing'), [], true),
  ].map((it) => it?.state);
  t.strictSame(all, [undefined, 'upToDate', 'waiting', 'syncing', 'paused', 'needsYou']);
  t.equal(new Set(all.map((sync) => drawIcon({ ...LOOK, sync }).toString('hex'))).size, all.length);
  for (const state of ['sending', 'unsent', 'notBackedUp'] as const)
    t.equal(syncOf(folders('upToDate', state), [], false)?.state, state);
  t.strictSame(syncOf(folders('working', 'upToDate'), [conflict], false), {
    id: 'upToDate',
    state: 'needsYou',
  });
});

t.test("the icon's process of other systems may fail without ending the agent", async (t) => {
  // Without a display, the library fails also on a system that has all it needs.
  t.intercept(process, 'env', { value: {} });
  const failed = Promise.withResolvers<string>();
  const log = new Log({ write: ({ message }) => failed.resolve(message) }, 'tray');
  const icon = new IconProcess(
    { log, onChosen: failed.resolve, onClicked() {}, showBySystem() {} },
    MENU,
  );
  t.teardown(() => icon.stop());
  t.equal(await failed.promise, 'There is no tray icon.');
});

t.test(
  'where the icon cannot be shown, notify-send tells of a message without its text',
  async (t) => {
    const directory = t.testdir();
    const program = join(directory, 'notify-send');
    writeFileSync(program, '#!/bin/sh\necho "$@" > "$0.args"\n', { mode: 0o700 });
    t.intercept(process, 'env', { value: { PATH: directory } });
    const failed = Promise.withResolvers<string>();
    const log = new Log({ write: ({ message }) => failed.resolve(message) }, 'tray');
    const icon = (await iconOpener())(MENU, {
      log,
      origin: 'https://a.example',
      onChosen() {},
      onClicked() {},
    });
    t.teardown(() => icon.stop());
    t.equal(await failed.promise, 'There is no tray icon.');
    icon.show({ tag: 'a', title: 'Club', body: 'Ada: hi', publicBody: 'New message', place: '/' });
    const args = await until(() => readFile(`${program}.args`, 'utf8').catch(() => ''));
    t.match(args, / -- Rockpool New message\n$/);
  },
);

t.test('the tray follows the language, and says in English what that lacks', async (t) => {
  const quits = ['es-419', 'zh-Hant-TW', 'ar-EG', 'fr'].map((tag) => textsIn(tag).quit);
  t.same(
    quits.map((text) => text === ENGLISH.quit),
    [false, false, false, true],
  );
  const es = { quit: 'Salir', removed: 'Adiós', file: (name: string) => name, unread: 'Sin leer' };
  t.strictSame(textsIn('es', { es }), { ...ENGLISH, quit: 'Salir' });
});
