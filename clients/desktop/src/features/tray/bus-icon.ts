// The tray on Linux. The agent itself speaks with the panel and the notification service over the session bus, so it needs no
// second process and no library of the system.

import { markup } from '@rockpool/system/notifications';
import { createClient, type MessageBus } from 'dbus-native';
import { ICON_PATH } from '../window/desktop-entries.ts';
import { ITEM_PATH, offerMenu } from './bus-menu.ts';
import type { Icon, IconDeps, Menu, Notice } from './icon-messages.ts';

const serviceOf = (name: string, path: string) => ({ destination: name, interface: name, path });
const BUS = serviceOf('org.freedesktop.DBus', '/org/freedesktop/DBus');
const PANEL = serviceOf('org.kde.StatusNotifierWatcher', '/StatusNotifierWatcher');
const NOTIFICATIONS = serviceOf('org.freedesktop.Notifications', '/org/freedesktop/Notifications');
/** A click on a notification is reported only if that has an action of this name. */
const CLICK = ['default', 'Rockpool'];
const USUAL_DURATION = -1;

interface Shown {
  readonly place: string;
  /** Missing until the service has answered. */
  id?: number;
}

export class BusIcon implements Icon {
  readonly #deps: IconDeps;
  readonly #bus: MessageBus;
  readonly #tellPanel: () => void;
  /** By tag. */
  readonly #shown = new Map<string, Shown>();
  #menu: Menu;

  /** Throws if the session has no usable address of a bus. */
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
    // A notification that only replaces another one would not sound.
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
    // A click on one of them would lead nowhere.
    for (const tag of this.#shown.keys()) this.close(tag);
    void this.#bus.close();
  }

  #listen(): void {
    const on = (from: typeof BUS, member: string, hear: (values: unknown[]) => void) => {
      const rule = `type='signal',sender='${from.destination}',member='${member}'`;
      // This fails only together with the connection, and the library repeats it for the next one.
      this.#bus.addMatch(rule, () => {});
      this.#bus.signals.on(this.#bus.mangle(from.path, from.interface, member), hear);
    };
    const withId = (id: unknown) => [...this.#shown].filter(([, it]) => it.id === id);
    on(BUS, 'NameOwnerChanged', ([name, former, owner]) => {
      if (name === PANEL.destination && owner !== '') this.#register();
      // The next service gives the same ids to the notifications of other programs.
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
    // This fails if the notification is gone already.
    void this.#bus.invoke(call, () => {});
  }
}
