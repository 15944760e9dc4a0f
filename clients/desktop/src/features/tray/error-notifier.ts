// Shows one notification for each error of a shared folder. The notification appears even if a window is open, because
// that window may be out of sight for days.

import type { Clock } from '@rockpool/client-core';
import type { FolderError } from '../shared-folders/folder-errors.ts';
import { type NotificationSettings, type Screen, shortened } from './notifier.ts';

/**
 * An error is shown only after it has lasted this long, because after a login a disk may be mounted, and other
 * computers may connect, a little later.
 */
export const ERROR_LASTS_MS = 20_000;

export class ErrorNotifier {
  readonly #clock: Clock;
  readonly #screen: Screen;
  readonly #wishes: () => NotificationSettings;
  /** The map's keys are the tags of the notifications. */
  readonly #known = new Map<string, { readonly count: number; cancel(): void }>();

  constructor(clock: Clock, screen: Screen, wishes: () => NotificationSettings) {
    this.#clock = clock;
    this.#screen = screen;
    this.#wishes = wishes;
  }

  update(errors: readonly FolderError[]): void {
    const present = new Map(errors.map((it) => [`${it.kind}-${it.id}`, it]));
    for (const [tag, { cancel }] of this.#known) {
      if (present.has(tag)) continue;
      cancel();
      this.#known.delete(tag);
      this.#screen.close(tag);
    }
    for (const [tag, error] of present) {
      const [known, { count }] = [this.#known.get(tag), error];
      if (known !== undefined && count <= known.count) {
        this.#known.set(tag, { ...known, count });
        continue;
      }
      known?.cancel();
      const cancel = this.#clock.after(ERROR_LASTS_MS, () => this.#show(tag, error));
      this.#known.set(tag, { count, cancel });
    }
  }

  stop(): void {
    for (const { cancel } of this.#known.values()) cancel();
  }

  #show(tag: string, { id, name, kind }: FolderError): void {
    const { showsText, texts } = this.#wishes();
    const [title, body] = [showsText ? shortened(name) : 'Rockpool', texts[kind]];
    this.#screen.show({
      tag,
      title,
      body,
      publicBody: body,
      place: `/?dialog=shared-folders/${id}`,
    });
  }
}
