// Runs pairing attempts, one at a time. The public API calls pairing "linking" (`view.linking`, `cancelLinking`).

import type { ServerFrame } from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failed, succeeded } from '../../base/result.ts';
import type { PairingView } from '../../view/account.ts';
import { type Outcome, PairingAttempt, type PairingDeps } from './pairing-attempt.ts';

type PairingFrame = Extract<ServerFrame, { type: 'met' | 'passed' | 'parted' }>;

export class Pairing {
  readonly #deps: PairingDeps;
  #attempt: PairingAttempt | undefined;
  #diverted: ((frame: PairingFrame) => void) | undefined;
  #running: Promise<void> = Promise.resolve();

  constructor(deps: PairingDeps) {
    this.#deps = deps;
  }

  get view(): PairingView | undefined {
    return this.#attempt?.view;
  }

  run(flow: (attempt: PairingAttempt) => Promise<Outcome<unknown>>): Promise<ActionResult> {
    if (this.#attempt || this.#diverted) return Promise.resolve(failed('LINK_BUSY'));
    const running = this.#run(flow);
    const ended = () => {};
    this.#running = running.then(ended, ended);
    return running;
  }

  async #run(flow: (attempt: PairingAttempt) => Promise<Outcome<unknown>>): Promise<ActionResult> {
    const attempt = new PairingAttempt(this.#deps);
    this.#attempt = attempt;
    try {
      const outcome = await flow(attempt);
      return outcome.ok ? succeeded() : failed(outcome.code);
    } finally {
      this.#attempt = undefined;
      this.#deps.changed();
    }
  }

  answerDigits(same: boolean): void {
    this.#attempt?.answerDigits(same);
  }

  /**
   * Resolves once the attempt has ended. The attempt may have succeeded before the cancellation, so the caller must
   * check the account.
   */
  cancel(): Promise<void> {
    this.#attempt?.end('LINK_CANCELLED');
    return this.#running;
  }

  /**
   * Sends all pairing frames to `onFrame`, and blocks other pairings, until the returned function is called. Returns
   * undefined if a pairing is already running, because a node allows only one per socket.
   */
  divert(onFrame: (frame: PairingFrame) => void): (() => void) | undefined {
    if (this.#attempt || this.#diverted) return undefined;
    this.#diverted = onFrame;
    return () => {
      this.#diverted = undefined;
    };
  }

  onFrame(frame: PairingFrame): void {
    this.#diverted?.(frame);
    this.#attempt?.onFrame(frame);
  }
}
