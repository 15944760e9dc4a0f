// Manages one end of a rendezvous, in which the nodes connect two sockets by a code. Every wait is aborted when the
// meeting ends.

import { encodeCbor, PAIRING_LIFE_MS, type ServerFrame } from '@rockpool/protocol';
import { decodeHandOverStep, type HandOverStep } from '@rockpool/protocol/live';
import type { Clock } from '../../base/ports.ts';
import { PAIRING_BODIES_MAX } from '../../identity/limits.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import type { failed } from './api.ts';

type Arrival = HandOverStep | { readonly step: 'met' };

export class MeetingEnded extends Error {
  readonly code: Parameters<typeof failed>[0];

  constructor(code: Parameters<typeof failed>[0]) {
    super(code);
    this.code = code;
  }
}

export class Meeting {
  readonly #clock: Clock;
  readonly #arrivals: Arrival[] = [];
  #connection: NodeConnection | undefined;
  #endReason: Parameters<typeof failed>[0] | undefined;
  #wake = () => {};
  #unbind = () => {};

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  bindTo(connection: NodeConnection): void {
    this.#connection = connection;
    this.#unbind = connection.onEnded(() => this.end('NEARBY_LEFT'));
  }

  onFrame(frame: ServerFrame): void {
    const read = frame.type === 'passed' ? decodeHandOverStep(frame.body) : undefined;
    const isFull = this.#arrivals.length >= PAIRING_BODIES_MAX;
    if (read?.ok === false && read.isNewer) this.end('UPDATE_NEEDED');
    else if (frame.type === 'parted' || read?.ok === false || isFull) this.end('NEARBY_LEFT');
    else if (read?.value.step === 'no') this.end('NEARBY_SAID_NO');
    else if (read !== undefined) this.#arrivals.push(read.value);
    else if (frame.type === 'met') this.#arrivals.push({ step: 'met' });
    this.#wake();
  }

  /** If the meeting has already ended, the first reason is kept. */
  end(code: Parameters<typeof failed>[0]): void {
    this.#endReason ??= code;
    this.#wake();
  }

  /** Delivery is not checked. If the message is lost, the next `receive` times out and ends the meeting. */
  async send(step: HandOverStep): Promise<void> {
    await this.#connection?.request({ type: 'pass', body: encodeCbor(step) });
  }

  /** Rejects with MeetingEnded if the meeting ends or a different step arrives. */
  async receive<S extends Arrival['step']>(step: S): Promise<Extract<Arrival, { step: S }>> {
    const arrival = await this.#until(() => this.#arrivals.shift());
    if (arrival.step !== step) throw new MeetingEnded('NEARBY_LEFT');
    return arrival as Extract<Arrival, { step: S }>;
  }

  /** Rejects with MeetingEnded unless the person says yes. */
  async confirm(ask: () => boolean | Promise<boolean>): Promise<void> {
    let answer: boolean | undefined;
    void (async () => (await ask()) === true)()
      .catch(() => false)
      .then((isYes) => {
        answer = isYes;
        this.#wake();
      });
    if (await this.#until(() => answer)) return;
    await this.send({ step: 'no' });
    throw new MeetingEnded('NEARBY_SAID_NO');
  }

  async leave(): Promise<void> {
    this.#unbind();
    await this.#connection?.request({ type: 'part' });
  }

  /**
   * Waits until `find` returns a value. Messages that have already arrived can still be read after the other side has
   * disconnected, but not after it has declined.
   */
  async #until<T>(find: () => T | undefined): Promise<T> {
    const cancel = this.#clock.after(PAIRING_LIFE_MS, () => this.end('NEARBY_TIME_OVER'));
    try {
      for (;;) {
        const found =
          this.#endReason === undefined || this.#endReason === 'NEARBY_LEFT' ? find() : undefined;
        if (found !== undefined) return found;
        if (this.#endReason !== undefined) throw new MeetingEnded(this.#endReason);
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    } finally {
      cancel();
    }
  }
}
