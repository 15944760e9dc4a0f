// This process shows the tray's icon on Windows and macOS. It is separate from the agent, because the icon's library
// needs a display and large system libraries, and ends its process if those are missing. The process decides nothing,
// and ends with the agent.

import { Application, type TrayIcon } from '@webviewjs/webview';
import { drawIcon, ICON_PIXELS } from './draw-icon.ts';
import type { Action, FromIcon, Menu } from './icon-messages.ts';

/** The library must be polled for the system's events. Polling is frequent only while the person uses the menu. */
const RESTING_POLL_MS = 250;
const BUSY_POLL_MS = 16;
/** A poll that takes this much CPU time has handled an event. */
const EVENT_CPU_US = 1_000;
const BUSY_MS = 3_000;

const app = new Application();
let icon: TrayIcon | undefined;
let busyUntilMs = 0;

process.once('disconnect', () => {
  app.exit();
  process.exit();
});
process.on('message', showMenu);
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

function showMenu({ appearance, count, lines, actions }: Menu): void {
  const states = lines.map((label) => ({ label, enabled: false }));
  const menu = { items: [...states, { role: 'separator' }, ...actions] };
  const image = { data: drawIcon(appearance), width: ICON_PIXELS, height: ICON_PIXELS };
  if (icon === undefined) {
    icon = app.createTrayIcon({ id: `rockpool-${process.pid}`, icon: image, menu });
  } else {
    icon.setIcon(image.data, image.width, image.height);
    icon.setMenu(menu);
  }
  icon.setTooltip(['Rockpool', ...lines].join('\n'));
  icon.setTitle(count);
}
