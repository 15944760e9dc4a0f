// Sends this page's broadcast: passes the input through the encoder to the engine, and optionally records it.

import type {
  ActionResult,
  Broadcast,
  BroadcastRelays,
  Id,
  Rockpool,
  SourceStatus,
} from '@rockpool/client-core';
import { logged } from '../../platform/log.ts';
import { Observable } from '../../ui/observable.ts';
import { pageError } from '../../ui/own-error.ts';
import { canEncode, Encoder } from './encoder.ts';
import { type Input, type InputChoice, openInput } from './input.ts';
import { nextQuality } from './quality.ts';
import { record } from './recorder.ts';
import { runningContext } from './running-context.ts';
import { t } from './texts.ts';

export interface SendingChoice extends InputChoice {
  readonly poolId: Id;
  readonly title: string;
  readonly relays: BroadcastRelays;
  readonly isRecorded: boolean;
  /** The signal aborts when the person closes the dialog. Aborting does not end a broadcast that has already begun. */
  readonly signal: AbortSignal;
  onRecorded(file: File): void;
}

export interface SendingState {
  readonly listeners: number;
  /** How many listeners hear gaps in the audio, and how many miss video frames. */
  readonly withGaps?: number;
  readonly withFewerPictures?: number;
  /** True if the input has been only silence so far. */
  readonly isSilent?: boolean;
  readonly isMuted: boolean;
  readonly isReduced: boolean;
  /** The browser has suspended the audio context. Video then stops too, because the audio is its clock. */
  readonly isSuspended?: boolean;
  /** The broadcast has ended although the person did not stop it. */
  readonly isBroken?: boolean;
}

export const CANNOT_ENCODE = pageError(t, 'cannotEncode');

/** A page sends one broadcast at a time. */
export const sending = new Observable<Sending | undefined>(undefined);

export async function startSending(
  rockpool: Rockpool,
  choice: SendingChoice,
): Promise<ActionResult> {
  if (!canEncode()) return { ok: false, error: CANNOT_ENCODE };
  const context = runningContext();
  const input = await openInput(context, choice);
  if (input.ok) return new Sending(context, input.value, choice).start(rockpool);
  void context.close();
  return input;
}

export class Sending {
  readonly state = new Observable<SendingState>({ listeners: 0, isMuted: false, isReduced: false });
  readonly choice: SendingChoice;
  readonly encoder: Encoder;
  readonly #context: AudioContext;
  readonly #input: Input;
  #broadcast: Broadcast | undefined;
  #endRecording: ReturnType<typeof record> | undefined;
  #quality = { share: 1, seconds: 0 };
  #isEnded = false;

  constructor(context: AudioContext, input: Input, choice: SendingChoice) {
    this.#context = context;
    this.#input = input;
    this.choice = choice;
    this.encoder = new Encoder(context, input);
  }

  async start(rockpool: Rockpool): Promise<ActionResult> {
    const started = await this.#start(rockpool).catch(logged('A broadcast did not start.'));
    if (started?.ok) sending.set(this);
    else await this.end();
    return started ?? { ok: false, error: CANNOT_ENCODE };
  }

  setMuted(isMuted: boolean): void {
    if (this.#input.sound) this.#input.sound.node.gain.value = isMuted ? 0 : 1;
    this.state.change({ isMuted });
  }

  async end(isBroken = false): Promise<void> {
    if (isBroken && this.#isEnded) return;
    if (isBroken) this.state.change({ isBroken });
    else if (sending.get() === this) sending.set(undefined);
    if (this.#isEnded) return;
    this.#isEnded = true;
    const recorded = this.#endRecording?.();
    this.#input.close();
    await this.encoder.close();
    await this.#broadcast
      ?.end()
      .catch(logged('The engine did not hear that the broadcast has ended.'));
    const file = await recorded;
    void this.#context.close();
    if (file !== undefined) this.choice.onRecorded(file);
  }

  async #start(rockpool: Rockpool): Promise<ActionResult | undefined> {
    const { encoder, choice } = this;
    const { poolId, title, relays, isRecorded } = choice;
    const broken = () => void this.end(true);
    const isPrepared = await encoder.prepare((chunk) => {
      this.#broadcast?.push([chunk]).catch(broken);
    }, broken);
    const isOver = () => choice.signal.aborted || this.#isEnded;
    if (!isPrepared || isOver()) return undefined;
    const started = await rockpool.startBroadcast(poolId, {
      ...{ title, relays, isRecorded, ...encoder.tracks },
      isFilm: choice.kind === 'file',
      onStatus: (status) => this.#onStatus(status),
    });
    if (!started.ok) return started;
    if (isOver()) return started.value.end().then(() => undefined);
    this.#broadcast = started.value;
    void this.#context.resume();
    encoder.start();
    if (isRecorded) this.#endRecording = record(this.#context, this.#input, encoder.canvas);
    this.#input.start(() => void this.end());
    return { ok: true, value: undefined };
  }

  #onStatus(status: SourceStatus): void {
    const { isEnded, listeners, isCongested, withGaps = 0, withFewerPictures = 0 } = status;
    if (isEnded) void this.end(true);
    const before = this.#quality;
    this.#quality = nextQuality(before, isCongested);
    const { share } = this.#quality;
    if (share !== before.share) this.encoder.setQuality(share);
    const isSuspended = this.#context.state !== 'running';
    const audience = { listeners, withGaps, withFewerPictures };
    const isSilent = this.encoder.loudness.isDead;
    this.state.change({ ...audience, isReduced: share < 1, isSuspended, isSilent });
  }
}
