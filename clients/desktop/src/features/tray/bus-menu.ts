// Exports the tray's icon as a StatusNotifierItem, and its menu as com.canonical.dbusmenu, on the Linux session bus.
// The desktop's panel draws both.

import { defineInterface, type MessageBus, Variant } from 'dbus-native';
import { drawIcon, ICON_PIXELS } from './draw-icon.ts';
import { ACTIONS, type Action, type Menu } from './icon-messages.ts';

export const ITEM_PATH = '/StatusNotifierItem';
const MENU_PATH = '/MenuBar';
const ROOT_ID = 0;
/** Each action has a fixed id, so that a click in an outdated menu still does what its label says. */
const FIRST_ACTION_ID = 1;
const SEPARATOR_ID = FIRST_ACTION_ID + ACTIONS.length;
const LAYOUT = '(ia{sv}av)';
const POINT = { x: 'i', y: 'i' };

type Item = [id: number, properties: Record<string, Variant>];

const fixed = (type: string, value: unknown) => ({ type, access: 'read', value }) as const;
const changing = (type: string, get: () => unknown) => ({ type, access: 'read', get }) as const;

/** Returns a function that tells the panel that `menu()` has changed. */
export function offerMenu(bus: MessageBus, menu: () => Menu, onChosen: (action: Action) => void) {
  let revision = 1;
  const item = iconInterface(menu, () => onChosen('open'));
  const list = menuInterface(() => ({ revision, items: itemsOf(menu()) }), onChosen);
  bus.exportInterface(item.impl, ITEM_PATH, item.descriptor);
  bus.exportInterface(list.impl, MENU_PATH, list.descriptor);
  return () => {
    for (const signal of Object.values(item.emit)) signal();
    list.emit['LayoutUpdated']?.(++revision, ROOT_ID);
    // All properties are sent too, because some panels request only the properties of items that are new to them.
    list.emit['ItemsPropertiesUpdated']?.(itemsOf(menu()), []);
  };
}

function iconInterface(menu: () => Menu, open: () => void) {
  const image = () => {
    // The protocol expects ARGB, so each pixel is converted from RGBA.
    const pixels = drawIcon(menu().appearance);
    for (let at = 0; at < pixels.length; at += 4) {
      const rgba = pixels.readUInt32BE(at);
      pixels.writeInt32BE((rgba >>> 8) | (rgba << 24), at);
    }
    return [[ICON_PIXELS, ICON_PIXELS, pixels]];
  };
  return defineInterface({
    name: 'org.kde.StatusNotifierItem',
    properties: {
      Category: fixed('s', 'Communications'),
      Id: fixed('s', 'rockpool'),
      Title: fixed('s', 'Rockpool'),
      Status: fixed('s', 'Active'),
      IconName: fixed('s', ''),
      IconPixmap: changing('a(iiay)', image),
      ToolTip: changing('(sa(iiay)ss)', () => ['', [], 'Rockpool', menu().lines.join('\n')]),
      ItemIsMenu: fixed('b', false),
      Menu: fixed('o', MENU_PATH),
    },
    methods: { Activate: { in: POINT, handler: open } },
    signals: { NewIcon: {}, NewToolTip: {} },
  });
}

function menuInterface(
  now: () => { readonly revision: number; readonly items: readonly Item[] },
  onChosen: (action: Action) => void,
) {
  const hear = (id: number, event: string) => {
    const action = ACTIONS[id - FIRST_ACTION_ID];
    if (event === 'clicked' && action !== undefined) onChosen(action);
  };
  const root: Item = [ROOT_ID, { 'children-display': new Variant('s', 'submenu') }];
  const withIds = (ids: readonly number[]) =>
    [root, ...now().items].filter(([id]) => ids.length === 0 || ids.includes(id));
  return defineInterface({
    name: 'com.canonical.dbusmenu',
    properties: { Version: fixed('u', 3), Status: fixed('s', 'normal') },
    methods: {
      GetLayout: {
        in: { parent: 'i', depth: 'i', names: 'as' },
        out: { revision: 'u', layout: LAYOUT },
        handler({ parent, depth }) {
          const { revision, items } = now();
          const below = parent === ROOT_ID && depth !== 0 ? items : [];
          const children = below.map((it) => new Variant(LAYOUT, [...it, []]));
          return { revision, layout: [...(withIds([parent])[0] ?? [parent, {}]), children] };
        },
      },
      GetGroupProperties: {
        in: { ids: 'ai', names: 'as' },
        out: { properties: 'a(ia{sv})' },
        handler: ({ ids }) => withIds(ids),
      },
      Event: {
        in: { id: 'i', event: 's', data: 'v', time: 'u' },
        handler: ({ id, event }) => hear(id, event),
      },
      EventGroup: {
        in: { events: 'a(isvu)' },
        out: { unknownIds: 'ai' },
        handler({ events }) {
          for (const [id, event] of events) hear(id, event);
          return [];
        },
      },
      AboutToShow: { in: { id: 'i' }, out: { needsUpdate: 'b' }, handler: () => false },
      AboutToShowGroup: {
        in: { ids: 'ai' },
        out: { needUpdate: 'ai', unknownIds: 'ai' },
        handler: () => ({ needUpdate: [], unknownIds: [] }),
      },
    },
    signals: {
      LayoutUpdated: { args: { revision: 'u', parent: 'i' } },
      ItemsPropertiesUpdated: { args: { updated: 'a(ia{sv})', removed: 'a(ias)' } },
    },
  });
}

function itemsOf({ lines, actions }: Menu): readonly Item[] {
  const labelled = (id: number, label: string, isEnabled: boolean): Item => [
    id,
    { label: new Variant('s', label), enabled: new Variant('b', isEnabled) },
  ];
  return [
    ...lines.map((line, at) => labelled(SEPARATOR_ID + 1 + at, line, false)),
    [SEPARATOR_ID, { type: new Variant('s', 'separator') }],
    ...actions.map(({ id, label }) => labelled(FIRST_ACTION_ID + ACTIONS.indexOf(id), label, true)),
  ];
}
