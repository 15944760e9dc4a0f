// [CHAT-6] A whisper cannot arrive once its author or its recipient is out of the pool that stores it. If it has not been
// delivered by then, the device that wrote it writes it again in the chat's own pool.

import { loadOnce } from '../../base/load-once.ts';
import { logOf } from '../../base/log.ts';
import type { EngineContext } from '../../engine/context.ts';
import type { Message } from '../../pool/notes/marked-entry.ts';
import type { Id } from '../../view/entries.ts';
import type { Chat } from './chat-list.ts';
import { COPY_KEY } from './chat-room.ts';

const loadForward = loadOnce(() => import('../forwarding/forward.ts'));

export class Resender {
  readonly #engine: EngineContext;
  /** A whisper is tried once at each start. */
  readonly #tried = new Set<Id>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(engine: EngineContext) {
    this.#engine = engine;
  }

  /** To be called with the chats whenever they may have changed. */
  onChanged(chats: readonly Chat[]): void {
    for (const chat of chats.filter(({ state }) => state === 'open')) {
      for (const { id } of this.#stranded(chat).filter((it) => !this.#tried.has(it.id))) {
        this.#tried.add(id);
        this.#last = this.#last
          .then(() => this.#resend(chat, id))
          .catch(logOf(this.#engine.platform, 'chats').warning('A message was not sent again.'));
      }
    }
  }

  #stranded({ main, partner, threads }: Chat): readonly Message[] {
    const { members, deviceId, host } = main.room;
    const isOfThisDevice = (it: Message) =>
      it.mine && members.deviceInUse(it.deviceId, host.session.nowMs()) === deviceId;
    const isDelivered = (it: Message) =>
      it.heldByOthers > 0 && (it.kind === 'text' || it.transfer.delivery.devices > 0);
    return threads.flatMap(({ poolId, messages }) => {
      const shared = this.#engine.rooms.get(poolId);
      if (shared?.isMember && shared.members.all().has(partner)) return [];
      return messages.filter((it) => isOfThisDevice(it) && !isDelivered(it) && !main.hasCopyOf(it));
    });
  }

  /** The copy comes first, because a message that is shown twice is better than one that is hidden. */
  async #resend({ main: { room } }: Chat, entryId: Id): Promise<void> {
    const copied = await (await loadForward()).forward(this.#engine, room.id, [entryId], room.id);
    if (!copied.ok) throw new Error(copied.error.code);
    await room.writeSecond('setting', { v: 1, key: COPY_KEY, value: entryId });
  }
}
