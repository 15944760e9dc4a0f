// Makes the whispers of a chat, and their copies, look like its other messages.

import { isTextOrFile, type Message } from '../../../pool/relations/aggregate-entry.ts';
import type { Entry } from '../../../view/entries.ts';
import type { Copy } from './copies.ts';
import type { Thread } from './threads.ts';

export class ShownWhispers {
  readonly #changed = { chat: new WeakMap<Entry, Entry>(), pool: new WeakMap<Entry, Entry>() };

  /**
   * A chat's whisper is sent as a reply to the invite only to mark it as part of the chat. So that quote is removed,
   * also if the invite's whisper has expired.
   */
  shown<E extends Entry>(entry: E, threads: readonly Thread[], where: 'chat' | 'pool'): E {
    if (!isTextOrFile(entry) || entry.whisperTo === undefined) return entry;
    const { replyTo, ...rest }: Message = entry;
    const isInvite = ({ id }: Entry) => id === replyTo?.entryId;
    const isQuoted = !threads.some(({ invites, messages }) =>
      replyTo?.entryId === undefined ? messages.includes(entry) : invites.some(isInvite),
    );
    if (isQuoted && where === 'pool') return entry;
    const changed = this.#changed[where];
    if (!changed.has(entry))
      changed.set(entry, {
        ...(isQuoted ? entry : rest),
        ...(where === 'chat' && { isInChat: true }),
      });
    return changed.get(entry) as E;
  }

  /** [CHAT-6] Shows each copy at the time of its whisper. */
  inPlace<E extends Entry>(entries: readonly E[], copies: readonly Copy[], fromMs: number) {
    if (copies.length === 0) return entries;
    const placed = entries.map((entry) => {
      const copy = copies.find((it) => it.copyId === entry.id && it.author === entry.author.userId);
      if (copy === undefined || copy.timeMs >= entry.timeMs) return entry;
      const { chat } = this.#changed;
      if (!chat.has(entry)) chat.set(entry, { ...entry, timeMs: copy.timeMs });
      return chat.get(entry) as E;
    });
    return placed.filter(({ timeMs }) => timeMs >= fromMs).sort((a, b) => a.timeMs - b.timeMs);
  }
}
