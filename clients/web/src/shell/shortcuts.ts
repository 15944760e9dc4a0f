// Maps keyboard shortcuts to actions.

import type { Id, PoolView } from '@rockpool/client-core';

/** `key` is the value of `KeyboardEvent.key`. `name` is the symbol printed on the key, where that differs. */
export const SHORTCUTS = [
  { action: 'nextPool', modifiers: ['alt'], key: 'ArrowDown', name: '↓' },
  { action: 'previousPool', modifiers: ['alt'], key: 'ArrowUp', name: '↑' },
  { action: 'nextUnread', modifiers: ['alt', 'shift'], key: 'ArrowDown', name: '↓' },
  { action: 'searchAll', modifiers: ['ctrl'], key: 'k' },
  { action: 'help', modifiers: ['ctrl'], key: '/' },
  { action: 'help', modifiers: [], key: '?' },
  { action: 'searchPool', modifiers: [], key: '/' },
  { action: 'write', modifiers: [], key: 'm' },
  { action: 'pools', modifiers: [], key: 'p' },
  { action: 'details', modifiers: [], key: 'd' },
  { action: 'newPool', modifiers: [], key: 'n' },
  { action: 'invite', modifiers: [], key: 'i' },
] as const;

export type ShortcutAction = (typeof SHORTCUTS)[number]['action'];

type Keys = Pick<KeyboardEvent, 'key' | 'altKey' | 'ctrlKey' | 'metaKey' | 'shiftKey'>;

export function actionOf(pressed: Keys, allowsSingleKeys: boolean): ShortcutAction | undefined {
  // Shift is ignored for characters, because keyboard layouts differ in which characters need Shift.
  const isCharacter = pressed.key.length === 1;
  const held = [
    pressed.ctrlKey || pressed.metaKey ? 'ctrl' : [],
    pressed.altKey ? 'alt' : [],
    pressed.shiftKey && !isCharacter ? 'shift' : [],
  ].flat();
  if (held.length === 0 && !allowsSingleKeys) return undefined;
  const key = isCharacter ? shortcutKeyOf(pressed) : pressed.key;
  return SHORTCUTS.find((it) => it.key === key && it.modifiers.join() === held.join())?.action;
}

/** Returns the pool that an action opens. The list wraps around, and archived pools are skipped. */
export function poolFor(
  action: 'nextPool' | 'previousPool' | 'nextUnread',
  pools: readonly Pick<PoolView, 'id' | 'unread' | 'listPlace'>[],
  activeId: Id | undefined,
): Id | undefined {
  const at = pools.findIndex(({ id }) => id === activeId);
  const others = [...pools.slice(at + 1), ...pools.slice(0, Math.max(0, at))].filter(
    ({ listPlace }) => listPlace !== 'archived',
  );
  if (action === 'nextUnread') return others.find(({ unread }) => unread > 0)?.id;
  return others.at(action === 'nextPool' ? 0 : -1)?.id;
}

/**
 * Returns the pressed key in lower case. With a layout such as Cyrillic or Arabic, returns the letter that the key has
 * on an English keyboard.
 */
export function shortcutKeyOf({ key, code = '' }: { key: string; code?: string }): string {
  const isOtherScript = /^[^\p{sc=Latn}\0-~]$/u.test(key) && /^Key/.test(code);
  return (isOtherScript ? code.slice(3) : key).toLowerCase();
}
