// What a person does with the messages of a pool, and with its rules and pictures. Each action refuses what the other
// devices would ignore.

import {
  FULL_NAME_BYTES_MAX,
  MESSAGE_TEXT_BYTES_MAX,
  PICTURE_BYTES_MAX,
  toCleanLine,
  utf8,
} from '@rockpool/protocol';
import { failed, succeeded } from '../../base/result.ts';
import { cleanLines, isBlank } from '../../base/text/clean-text.ts';
import { REACTIONS_PER_PERSON_MAX } from '../../limits.ts';
import { isTextOrFile, type Message } from '../../pool/notes/marked-entry.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import { parseRule } from '../../pool/rules/rules.ts';
import type { HeldRecord } from '../../records/logs/device-log.ts';
import type { ActionError, ActionResult, Id } from '../../view/client.ts';
import { asEmoji } from '../reactions/emoji.ts';
import type { ConversationActions } from '../search/api.ts';

/** The actions of ConversationActions that take a pool, with the open pool in place of its id. */
export type PoolActions = {
  readonly [Name in Exclude<keyof ConversationActions, 'search' | 'showFrom' | 'shareSeen'>]: (
    room: PoolRoom,
    ...rest: Parameters<ConversationActions[Name]> extends [Id, ...infer Rest] ? Rest : never
  ) => ReturnType<ConversationActions[Name]>;
};

const JPEG_START = [0xff, 0xd8, 0xff];

export const POOL_ACTIONS: PoolActions = {
  editText: (room, entryId, typed) =>
    withOpenMessage(room, entryId, async (entry, { id: of }) => {
      const text = cleanLines(typed);
      if (entry.kind !== 'text' || !entry.mine) return 'MESSAGE_NOT_OWN';
      if (isBlank(text)) return 'MESSAGE_EMPTY';
      if (utf8(text).length > MESSAGE_TEXT_BYTES_MAX) return 'PROTOCOL_TOO_LARGE';
      if (text !== entry.text) await room.writeSecond('edit', { v: 1, of, text });
      return undefined;
    }),

  retract: async (room, entryId) => {
    const { entry } = await room.message(entryId);
    if (entry?.kind === 'retracted') return succeeded();
    if (!isTextOrFile(entry)) return failed('MESSAGE_UNKNOWN');
    if (!entry.mine && entry.whisperTo !== undefined) return failed('MESSAGE_IS_WHISPER');
    if (!entry.mine && !room.isOwner) return failed('MESSAGE_NOT_OWN');
    await room.retract(entryId);
    return succeeded();
  },

  react: (room, entryId, typed, isOn) =>
    withOpenMessage(room, entryId, async ({ reactions = [] }, { id: of }) => {
      const emoji = asEmoji(typed);
      if (emoji === undefined) return 'REACTION_NO_EMOJI';
      const own = reactions.filter(({ userIds }) => userIds.includes(room.parts.userId));
      if (isOn && own.some((reaction) => reaction.emoji === emoji)) return undefined;
      if (isOn && own.length >= REACTIONS_PER_PERSON_MAX) return 'REACTION_TOO_MANY';
      await room.writeSecond('reaction', { v: 1, of, emoji, on: isOn ? 1 : 0 });
      return undefined;
    }),

  markEntry: (room, entryId, mark, isOn) =>
    withOpenMessage(room, entryId, async (_, { id: of }) => {
      if (!room.isOwner) return 'POOL_OWNERS_ONLY';
      await room.writeSecond(mark, { v: 1, of, on: isOn ? 1 : 0 });
      return undefined;
    }),

  markSeen: (room, entryId) =>
    withOpenMessage(room, entryId, async ({ seenBy = [] }, { id: of }) => {
      if (!seenBy.includes(room.parts.userId)) await room.writeSecond('acknowledge', { v: 1, of });
      return undefined;
    }),

  setRules: async (room, rules) => {
    if (!room.isOwner) return failed('POOL_OWNERS_ONLY');
    const current = new Map(Object.entries(room.parts.rules.current));
    const changes = Object.entries(rules).filter(([key, value]) => value !== current.get(key));
    if (!changes.every(([key, value]) => parseRule(key, `${value}`))) return failed('RULE_REFUSED');
    for (const [key, value] of changes) {
      await room.writeSecond('setting', { v: 1, key, value: `${value}` });
    }
    return succeeded();
  },

  setKeptDaysHere: async (room, days) => {
    if (parseRule('keptDays', `${days}`) === undefined) return failed('RULE_REFUSED');
    await room.parts.keeping.setDaysHere(days);
    return succeeded();
  },

  setPoolPicture: async (room, image) =>
    room.isOwner ? setPicture(room, 'pool', image) : failed('POOL_OWNERS_ONLY'),

  setAliasPicture: (room, image) => setPicture(room, 'alias', image),

  setAlias: async (room, typed) => {
    const name = toCleanLine(typed ?? '');
    if (typed !== undefined && name === '') return failed('NAME_EMPTY');
    if (utf8(name).length > FULL_NAME_BYTES_MAX) return failed('NAME_TOO_LONG');
    if (name !== (room.people.aliases.of(room.parts.userId) ?? '')) {
      await room.writeSecond('alias', { v: 1, name });
    }
    return succeeded();
  },
};

export function isPicture(image: Uint8Array): boolean {
  return JPEG_START.every((byte, at) => image[at] === byte) && image.length <= PICTURE_BYTES_MAX;
}

async function setPicture(
  room: PoolRoom,
  of: 'alias' | 'pool',
  image: Uint8Array | undefined,
): Promise<ActionResult> {
  if (image !== undefined && !isPicture(image)) return failed('PICTURE_REFUSED');
  await room.writeSecond('picture', { v: 1, of, image: image ?? new Uint8Array(0) });
  return succeeded();
}

/** Runs an action on a text or file that is no whisper. The action resolves with the code of its failure, if any. */
async function withOpenMessage(
  room: PoolRoom,
  entryId: Id,
  run: (entry: Message, record: HeldRecord) => Promise<ActionError['code'] | undefined>,
): Promise<ActionResult> {
  const { entry, record } = await room.message(entryId);
  if (!isTextOrFile(entry) || record === undefined) return failed('MESSAGE_UNKNOWN');
  const code = entry.whisperTo === undefined ? await run(entry, record) : 'MESSAGE_IS_WHISPER';
  return code === undefined ? succeeded() : failed(code);
}
