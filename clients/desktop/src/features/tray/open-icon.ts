// Chooses the implementation of the tray icon for this operating system.

import { HAS_SESSION_BUS } from '@rockpool/system/abilities';
import { showNotification } from '@rockpool/system/notifications';
import { ICON_PATH } from '../window/desktop-entries.ts';
import type { Icon, IconDeps, Menu, Notice } from './icon-messages.ts';

interface Deps extends Omit<IconDeps, 'showBySystem'> {
  /** The servers' origin is used to build the links of notifications. */
  readonly origin: string;
}

export type OpenIcon = (menu: Menu, deps: Deps) => Icon;

/** Loads only the icon code for this operating system. */
export async function iconOpener(): Promise<OpenIcon> {
  const Kind = HAS_SESSION_BUS
    ? (await import('./bus-icon.ts')).BusIcon
    : (await import('./icon-process.ts')).IconProcess;
  return (menu, deps) => {
    const showBySystem = ({ title, body, publicBody, place }: Notice) => {
      const link = `rockpool://${new URL(deps.origin).host}/#${place}`;
      const notification = { title, body, publicBody, link, iconPath: ICON_PATH };
      deps.log.spawn(showNotification(notification, process.env), 'A notification was not shown.');
    };
    try {
      return new Kind({ ...deps, showBySystem }, menu);
    } catch (cause) {
      deps.log.warn('There is no tray icon.', cause);
      return { show: showBySystem, showMenu() {}, close() {}, stop() {} };
    }
  };
}
