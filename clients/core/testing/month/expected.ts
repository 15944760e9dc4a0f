// What the devices of a simulated month must show, and the checks of it.

import { deepStrictEqual, ok } from 'node:assert/strict';
import { textsOf } from '../own-devices.ts';
import type { TestClient, TestDevice } from '../test-client.ts';

const sorted = (texts: Iterable<string>) => [...texts].sort();

/** All texts are different. "The person" is the one with several devices. */
export class Expected {
  readonly messages = new Set<string>();
  readonly notes = new Set<string>();
  /** Messages of others that the person has not had on any screen. */
  readonly unread = new Set<string>();
  draft: string | undefined;
  /**
   * Texts of a device that may be set back to a copy of its store. Other devices may then disagree about them until they
   * meet that device, so only the final check compares them.
   */
  readonly #mayFork = new Set<string>();
  readonly #texts = new Map<TestDevice, readonly string[]>();
  readonly #marks = new Map<TestDevice, Map<string, number>>();

  /** A device keeps its texts, and its read marks never go back. */
  checkProgress(place: TestDevice, client: TestClient): void {
    const texts = new Set([...client.texts, ...textsOf(client.ownPool)]);
    const lost = (this.#texts.get(place) ?? []).filter((text) => !texts.has(text));
    deepStrictEqual(lost, [], 'a device has lost texts');
    this.#texts.set(place, [...texts]);
    const marks = this.#marks.get(place) ?? new Map<string, number>();
    this.#marks.set(place, marks);
    const { logs, values } = client.room;
    for (const { key } of logs.logs()) {
      const length = values.readLength(key);
      ok(length >= (marks.get(key) ?? 0), 'a read mark went back');
      marks.set(key, length);
    }
  }

  mayFork(text: string): void {
    this.#mayFork.add(text);
  }

  /** A device was set back to an old copy. */
  forget(place: TestDevice): void {
    this.#texts.delete(place);
    this.#marks.delete(place);
  }

  /** Devices that were online together for long enough show the same. */
  checkInStep(all: readonly TestClient[], own: readonly TestClient[]): void {
    const settled = (texts: Iterable<string>) =>
      sorted(texts).filter((text) => !this.#mayFork.has(text));
    const messages = settled(new Set(all.flatMap(({ texts }) => texts)));
    for (const { texts } of all) deepStrictEqual(settled(texts), messages, 'messages differ');
    const [first, ...others] = own
      .map(sharedState)
      .map((state) => ({ ...state, notes: settled(state.notes) }));
    for (const other of others) deepStrictEqual(other, first, 'own devices differ');
  }

  /** After everybody has met a device that met everybody. */
  checkComplete(client: TestClient, isOwn: boolean): void {
    deepStrictEqual(sorted(client.texts), sorted(this.messages), 'messages are lost or doubled');
    if (!isOwn) return;
    const { notes, unread, draft } = sharedState(client);
    deepStrictEqual(notes, sorted(this.notes), 'notes are lost or doubled');
    deepStrictEqual(unread, this.unread.size, 'the unread count is wrong');
    deepStrictEqual(draft, this.draft, 'the newest draft is lost');
    deepStrictEqual(client.view.me?.firstSync, undefined, 'a device still waits');
    const waiting = client.pool.delivery?.filter((recipient) => recipient.waiting > 0) ?? [];
    deepStrictEqual(waiting, [], 'delivered messages are shown as waiting');
  }
}

function sharedState({ pool: { unread, draft }, ownPool }: TestClient) {
  const notes = textsOf(ownPool).filter((text) => !text.startsWith('Not sent in'));
  return { notes: sorted(notes), unread, draft };
}
