// Implements the tray on Linux. The agent itself talks to the panel and the notification service over the D-Bus session
// bus, so no second process and no system library is needed.

import { markup } from '@rockpool/system/notifications';
import { createClient, type MessageBus } from 'dbus-native';
import { ICON_PATH } from '../window/desktop-entries.ts';
import { ITEM_PATH, offerMenu } from './bus-menu.ts';
import type { Icon, IconDeps, Menu, Notice } from './icon-messages.ts';

const serviceOf = (name: string, path: string) => ({ destination: name, interface: name, path });
const BUS = serviceOf('org.freedesktop.DBus', '/org/freedesktop/DBus');
const PANEL = serviceOf('org.kde.StatusNotifierWatcher', '/StatusNotifierWatcher');
const NOTIFICATIONS = serviceOf('org.freedesktop.Notifications', '/org/freedesktop/Notifications');
/** A click on a notification is reported only if the notification has an action named `default`. */
const CLICK = ['default', 'Rockpool'];
const USUAL_DURATION = -1;

interface Shown {
  readonly place: string;
  /** The id is missing until the notification service has answered. */
  id?: number;
}

export class BusIcon implements Icon {
  readonly #deps: IconDeps;
  readonly #bus: MessageBus;
  readonly #tellPanel: () => void;
  /** The map's keys are the tags of the notifications. */
  readonly #shown = new Map<string, Shown>();
  #menu: Menu;

  /** Throws if the session has no usable bus address. */
  constructor(deps: IconDeps, menu: Menu, env = process.env) {
    this.#deps = deps;
    this.#menu = menu;
    const { DBUS_SESSION_BUS_ADDRESS: given, XDG_RUNTIME_DIR: directory } = env;
    const busAddress = given || (directory ? `unix:path=${directory}/bus` : 'none:');
    // The agent outlives a logout, and the next login may bring a new bus at the same address.
    this.#bus = createClient({ busAddress, reconnect: true });
    for (const event of ['error', 'handlerError'])
      this.#bus.connection.on(event, (cause) => deps.log.warn('The session bus failed.', cause));
    this.#bus.connection.on('reconnect', () => {
      this.#shown.clear();
      this.#register();
    });
    this.#tellPanel = offerMenu(this.#bus, () => this.#menu, deps.onChosen);
    this.#listen();
    this.#register();
  }

  showMenu(menu: Menu): void {
    this.#menu = menu;
    if (this.#bus.connection.state === 'connected') this.#tellPanel();
  }

  show(notice: Notice): void {
    const { tag, title, body, place } = notice;
    // The old notification is closed first, because a notification that only replaces another would make no sound.
    this.close(tag);
    const shown: Shown = { place };
    this.#shown.set(tag, shown);
    const values = ['Rockpool', 0, ICON_PATH, title, markup(body), CLICK, [], USUAL_DURATION];
    const call = { ...NOTIFICATIONS, member: 'Notify', signature: 'susssasa{sv}i', body: values };
    void this.#bus.invoke(call, (error: Error | null, id: number) => {
      const isWanted = this.#shown.get(tag) === shown;
      if (error === null && isWanted) shown.id = id;
      else if (error === null) this.#withdraw(id);
      else if (isWanted) this.#deps.showBySystem(notice);
    });
  }

  close(tag: string): void {
    const id = this.#shown.get(tag)?.id;
    this.#shown.delete(tag);
    if (id !== undefined) this.#withdraw(id);
  }

  stop(): void {
    // All notifications are closed, because a click on a notification would do nothing once the agent has stopped.
    for (const tag of this.#shown.keys()) this.close(tag);
    void this.#bus.close();
  }

  #listen(): void {
    const on = (from: typeof BUS, member: string, hear: (values: unknown[]) => void) => {
      const rule = `type='signal',sender='${from.destination}',member='${member}'`;
      // `addMatch` fails only if the connection fails, and the library repeats the call on the next connection.
      this.#bus.addMatch(rule, () => {});
      this.#bus.signals.on(this.#bus.mangle(from.path, from.interface, member), hear);
    };
    const withId = (id: unknown) => [...this.#shown].filter(([, it]) => it.id === id);
    on(BUS, 'NameOwnerChanged', ([name, former, owner]) => {
      if (name === PANEL.destination && owner !== '') this.#register();
      // The ids are forgotten, because the next notification service gives the same ids to the notifications of other
      // programs.
      if (name === NOTIFICATIONS.destination && former !== '') this.#shown.clear();
    });
    on(NOTIFICATIONS, 'ActionInvoked', ([id]) => {
      for (const [, { place }] of withId(id)) this.#deps.onClicked(place);
    });
    on(NOTIFICATIONS, 'NotificationClosed', ([id]) => {
      for (const [tag] of withId(id)) this.#shown.delete(tag);
    });
  }

  #register(): void {
    const call = { member: 'RegisterStatusNotifierItem', signature: 's', body: [ITEM_PATH] };
    void this.#bus.invoke({ ...PANEL, ...call }, (error) => {
      if (error !== null) this.#deps.log.info('No panel shows the tray icon yet.');
    });
  }

  #withdraw(id: number): void {
    const call = { ...NOTIFICATIONS, member: 'CloseNotification', signature: 'u', body: [id] };
    // The error is ignored, because the call fails if the notification is already gone.
    void this.#bus.invoke(call, () => {});
  }
}
