// Keeps the state of one attempt to pair a new device with a signed-in one: the received messages, whether the person
// has confirmed the digits, the progress to show, and the reason for a failure. The code for both sides waits here for
// its next event, and every wait ends when the attempt ends.

import {
  decodePairingBody,
  encodePairingBody,
  type PairingBody,
  type PairingStep,
  type ServerFrame,
} from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import type { EngineErrorCode } from '../../base/result.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import type { PairingView } from '../../view/account.ts';
import { PAIRING_BODIES_MAX, PAIRING_LEAVE_MS } from '../limits.ts';

/** The result of one pairing step is either a value or an error code to show to the person. */
export type Outcome<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly code: EngineErrorCode };

export const success = <T>(value: T): Outcome<T> => ({ ok: true, value });
export const failure = (
  code: EngineErrorCode,
): { readonly ok: false; readonly code: EngineErrorCode } => ({
  ok: false,
  code,
});

export type BodyOf<S extends PairingStep> = Extract<PairingBody, { step: S }>;
type Unversioned<B> = B extends PairingBody ? Omit<B, 'v'> : never;

export interface PairingDeps {
  readonly clock: Clock;
  changed(): void;
}

export class PairingAttempt {
  readonly #deps: PairingDeps;
  readonly #bodies: PairingBody[] = [];
  #view: PairingView | undefined;
  #connection: NodeConnection | undefined;
  #unbind: () => void = () => {};
  #peerArrived = false;
  #digitsMatch: boolean | undefined;
  #failure: EngineErrorCode | undefined;
  #wake: () => void = () => {};

  constructor(deps: PairingDeps) {
    this.#deps = deps;
  }

  get view(): PairingView | undefined {
    return this.#view;
  }

  /** Returns whether the person or this device has cancelled the attempt. No step may complete after a cancellation. */
  get cancelled(): boolean {
    return this.#failure === 'LINK_CANCELLED';
  }

  show(view: PairingView): void {
    this.#view = view;
    this.#deps.changed();
  }

  /** Ties the attempt to the connection, so that the attempt fails when the connection ends. */
  bindTo(connection: NodeConnection): void {
    this.#connection = connection;
    this.#unbind = connection.onEnded(() => this.end('LINK_ENDED'));
  }

  /** Fails the attempt. If the attempt has already failed, the first error code is kept. */
  end(code: EngineErrorCode): void {
    this.#failure ??= code;
    this.#wake();
  }

  /**
   * Records whether the person sees the same digits on both devices. While the digits are shown, a mismatch is always
   * accepted, even after a confirmation or on a device that did not ask.
   */
  answerDigits(same: boolean): void {
    if (this.#view?.step !== 'comparing' || (same && this.#view.answered)) return;
    this.#digitsMatch = same;
    if (!same) this.end('LINK_DIGITS');
    this.show({ ...this.#view, answered: true });
    this.#wake();
  }

  onFrame(frame: Extract<ServerFrame, { type: 'met' | 'passed' | 'parted' }>): void {
    if (frame.type === 'met') this.#peerArrived = true;
    else if (frame.type === 'parted') this.end('LINK_ENDED');
    else {
      const body = decodePairingBody(frame.body);
      if (!body.ok && body.isNewer) this.end('UPDATE_NEEDED');
      else if (!body.ok || this.#bodies.length >= PAIRING_BODIES_MAX) this.end('LINK_ENDED');
      else this.#bodies.push(body.value);
    }
    this.#wake();
  }

  async send(body: Unversioned<PairingBody>): Promise<Outcome<undefined>> {
    const answer = await this.#connection?.request({ type: 'pass', body: encodePairingBody(body) });
    if (this.#failure === undefined && answer !== 'closed' && answer?.ok) return success(undefined);
    if (this.#peerReportedMismatch()) return failure('LINK_DIGITS');
    const code = answer === undefined || answer === 'closed' || answer.ok ? undefined : answer.code;
    return failure(this.#failure ?? code ?? 'LINK_ENDED');
  }

  /**
   * Leaves the pairing on the node, which informs the other device. The other device's earlier messages arrive before
   * the node's response, so no message is mistaken for part of the next pairing.
   */
  async leave(): Promise<void> {
    this.#unbind();
    if (this.#digitsMatch === false) await this.send({ step: 'differ' });
    await this.#connection?.request({ type: 'part' }, PAIRING_LEAVE_MS);
  }

  /** Waits until another device has entered this device's code. */
  waitForPeer(untilMs: number): Promise<Outcome<true>> {
    return this.wait(untilMs, () => this.#peerArrived || undefined);
  }

  /** Waits for the other device's next message. A message whose step is not in `steps` fails the attempt. */
  async receive<S extends PairingStep>(
    untilMs: number,
    ...steps: S[]
  ): Promise<Outcome<BodyOf<S>>> {
    const body = await this.wait(untilMs, () => this.#bodies.shift());
    if (!body.ok) return body;
    const { value } = body;
    if (value.step === 'differ') return failure('LINK_DIGITS');
    return isOneOf(value, steps) ? success(value) : failure('LINK_ENDED');
  }

  /** Waits for the person to confirm the digits. A mismatch reported on the other device overrides a confirmation. */
  async waitForAnswer(untilMs: number): Promise<Outcome<true>> {
    const answer = await this.wait(untilMs, () =>
      this.#peerReportedMismatch() ? false : this.#digitsMatch,
    );
    if (!answer.ok) return answer;
    return answer.value ? success(true) : failure('LINK_DIGITS');
  }

  #peerReportedMismatch(): boolean {
    return this.#bodies.some(({ step }) => step === 'differ');
  }

  /** Waits until `findValue` returns a value, the attempt fails, or the time is over. */
  async wait<T>(untilMs: number, findValue: () => T | undefined): Promise<Outcome<T>> {
    const { clock } = this.#deps;
    for (;;) {
      // The other device's last messages are read before its departure is reported.
      const picked = this.cancelled || this.#digitsMatch === false ? undefined : findValue();
      if (picked !== undefined) return success(picked);
      if (this.#failure !== undefined) return failure(this.#failure);
      const leftMs = untilMs - clock.nowMs();
      if (leftMs <= 0) return failure('LINK_TIMEOUT');
      await new Promise<void>((resolve) => {
        const cancel = clock.after(leftMs, resolve);
        this.#wake = () => {
          cancel();
          resolve();
        };
      });
    }
  }
}

function isOneOf<S extends PairingStep>(body: PairingBody, steps: readonly S[]): body is BodyOf<S> {
  return steps.some((step) => step === body.step);
}
