// Keeps the short notices that are shown to the person. Each notice disappears after a few seconds.

import type { Clock } from '../base/ports.ts';
import { type Text, worded } from '../base/text/wording.ts';
import type { Notice } from '../view/client.ts';
import { NOTICE_LIFE_MS, NOTICES_MAX } from './limits.ts';

export class NoticeList {
  notices: readonly Notice[] = [];
  readonly #clock: Clock;
  readonly #onChange: () => void;
  #next = 1;

  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock;
    this.#onChange = onChange;
  }

  add(tone: Notice['tone'], text: Text): void {
    const id = this.#next++;
    this.notices = [...this.notices, { id, tone, ...worded({ text }) }].slice(-NOTICES_MAX);
    this.#onChange();
    this.#clock.after(NOTICE_LIFE_MS, () => {
      this.notices = this.notices.filter((notice) => notice.id !== id);
      this.#onChange();
    });
  }
}
