// [CHAT-6] A chat's first messages may be whispers in a pool that both people share. Once either person is out of that
// pool, this device copies its whispers into the chat's own pool. Otherwise that person, and the devices that they add
// later, would not get them.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { logOf } from '../../../base/log.ts';
import type { FeatureContext } from '../../../engine/context.ts';
import type { Message } from '../../../pool/relations/aggregate-entry.ts';
import type { Id } from '../../../view/entries.ts';
import { forward } from '../../forwarding/forward.ts';
import type { Chat, ChatList, OpenChat } from '../chat-list.ts';
import { copyOf, writeCopy } from './copies.ts';

export class Resender {
  readonly #engine: FeatureContext;
  readonly #list: ChatList;
  /** Each whisper is tried only once per run of the engine. */
  readonly #tried = new Set<Id>();
  readonly #queue = new SerialQueue();

  constructor(engine: FeatureContext, list: ChatList) {
    this.#list = list;
    this.#engine = engine;
  }

  /** Call this method whenever the chats may have changed. */
  onChanged(chats: readonly Chat[]): void {
    for (const chat of chats.filter(({ state }) => state === 'open')) {
      const due = this.#whispersToResend(chat).filter(({ id }) => !this.#tried.has(id));
      for (const { id } of due) this.#tried.add(id);
      // An album is copied as a whole, with its caption.
      const wholes = Map.groupBy(due, ({ id, album }) => album?.captionId ?? album?.id ?? id);
      for (const whispers of wholes.values())
        this.#queue
          .run(() => this.#list.whileOpen(chat.partner, (it) => this.#resend(it, whispers)))
          .catch(logOf(this.#engine.platform, 'chats').warning('A message was not sent again.'));
    }
  }

  #whispersToResend({ main, partner, threads }: Chat): readonly Message[] {
    const { openPools, session } = this.#engine;
    // Any open pool will do, because each of the person's pools knows their devices.
    const isOfThisDevice = (it: Message) =>
      it.mine &&
      [...openPools.values()].some(
        ({ members, deviceId }) => members.deviceInUse(it.deviceId, session.nowMs()) === deviceId,
      );
    return threads.flatMap(({ poolId, messages }) => {
      const shared = this.#list.pool(poolId);
      if (shared?.openPool.isMember && shared.has(partner)) return [];
      const { copies } = main;
      return messages.filter((it) => isOfThisDevice(it) && !copyOf(copies, it));
    });
  }

  /**
   * Writes the copies first, and then the records that hide the original whispers. If the device stops in between, a
   * message is shown twice instead of not at all.
   */
  async #resend({ main }: OpenChat, whispers: readonly Message[]): Promise<void> {
    const { id } = main.openPool;
    const ids = whispers.map((it) => it.id);
    const copied = await forward(this.#engine, id, ids, id, { isQuiet: true });
    if (!copied.ok) throw new Error(copied.error.code);
    await Promise.all(
      whispers.map((it, at) => writeCopy(main.openPool, it, copied.value.entryIds[at] ?? '')),
    );
  }
}
