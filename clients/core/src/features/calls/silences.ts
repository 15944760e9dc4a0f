// [CALL-4] Detects callers whose heartbeat has stopped, as when a tab is killed or a network fails. Letting a caller's
// announcement expire sooner is no alternative: the others would then close a connection that may still carry sound.

import { equalBytes } from '@rockpool/protocol';
import type { AnnouncedCaller } from '@rockpool/protocol/live';
import type { Clock } from '../../base/ports.ts';
import { CALL_SILENCE_MS } from './limits.ts';

interface LastHeartbeat {
  readonly caller: AnnouncedCaller;
  readonly cancel: () => void;
  isSilent: boolean;
}

export class SilentCallers {
  readonly #clock: Clock;
  readonly #onSilent: () => void;
  readonly #heard = new Map<string, LastHeartbeat>();

  constructor(clock: Clock, onSilent: () => void) {
    this.#clock = clock;
    this.#onSilent = onSilent;
  }

  has(device: string): boolean {
    return this.#heard.get(device)?.isSilent === true;
  }

  /** Updates the timers from the current announcements of all other callers. */
  follow(announced: readonly (readonly [device: string, AnnouncedCaller])[]): void {
    const now = new Map(announced);
    for (const [device, { caller, cancel }] of this.#heard) {
      const next = now.get(device);
      if (next && next.beat === caller.beat && equalBytes(next.session, caller.session)) continue;
      cancel();
      this.#heard.delete(device);
    }
    for (const [device, caller] of now) {
      if (this.#heard.has(device)) continue;
      const cancel = this.#clock.after(CALL_SILENCE_MS, () => {
        heard.isSilent = true;
        this.#onSilent();
      });
      const heard: LastHeartbeat = { caller, cancel, isSilent: false };
      this.#heard.set(device, heard);
    }
  }

  stop(): void {
    this.follow([]);
  }
}
