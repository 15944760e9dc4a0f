// The process that shows the tray's icon and its notifications. It is not the agent's, because the library needs a display
// and large libraries of the system, and ends its process without them. It decides nothing, and ends with the agent.

import { bodyFor } from '@rockpool/system/notifications';
import { Application, Notification, type TrayIcon } from '@webviewjs/webview';
import { drawIcon, ICON_PIXELS } from './draw-icon.ts';
import type { Action, FromIcon, Menu, Notice, ToIcon } from './icon-messages.ts';

/** The library must be asked for the system's events. That is done often only while the person uses the menu. */
const RESTING_POLL_MS = 250;
const BUSY_POLL_MS = 16;
/** A poll that takes this much CPU time has handled an event. */
const EVENT_CPU_US = 1_000;
const BUSY_MS = 3_000;

const iconPath = process.argv[2] ?? '';
const app = new Application();
const notifications = new Map<string, Notification>();
let icon: TrayIcon | undefined;
let busyUntilMs = 0;

process.once('disconnect', () => {
  // A click on one of them would lead nowhere.
  for (const notification of notifications.values()) notification.close();
  app.exit();
  process.exit();
});
process.on('message', (message: ToIcon) => {
  if ('menu' in message) showMenu(message.menu);
  else if ('show' in message) show(message.show);
  else close(message.close);
});
app.on('custom-menu-click', ({ customMenuEvent }) => {
  if (customMenuEvent !== undefined) tell({ chosen: customMenuEvent.id as Action });
});
poll();
tell({ ready: true });

function tell(message: FromIcon): void {
  if (process.connected) process.send?.(message);
}

function poll(): void {
  const before = process.threadCpuUsage();
  app.pumpEvents();
  const { user, system } = process.threadCpuUsage(before);
  if (user + system >= EVENT_CPU_US) busyUntilMs = performance.now() + BUSY_MS;
  setTimeout(poll, performance.now() < busyUntilMs ? BUSY_POLL_MS : RESTING_POLL_MS);
}

function showMenu({ look, count, lines, actions }: Menu): void {
  const states = lines.map((label) => ({ label, enabled: false }));
  const menu = { items: [...states, { role: 'separator' }, ...actions] };
  const image = { data: drawIcon(look), width: ICON_PIXELS, height: ICON_PIXELS };
  if (icon === undefined) {
    icon = app.createTrayIcon({ id: `rockpool-${process.pid}`, icon: image, menu });
  } else {
    icon.setIcon(image.data, image.width, image.height);
    icon.setMenu(menu);
  }
  icon.setTooltip(['Rockpool', ...lines].join('\n'));
  icon.setTitle(count);
}

function show(notice: Notice): void {
  const { tag, title, body } = notice;
  close(tag);
  // Linux reports a click on a notification only if that has an action of this name.
  const actions = [{ action: 'default', title: 'Rockpool' }];
  const options = { body: bodyFor(body), icon: iconPath, persistent: true, actions };
  const notification = new Notification(title, options);
  notifications.set(tag, notification);
  notification.on('click', () => tell({ clicked: notice }));
  notification.on('error', () => tell({ notShown: notice }));
}

function close(tag: string): void {
  notifications.get(tag)?.close();
  notifications.delete(tag);
}
