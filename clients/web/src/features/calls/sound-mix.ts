// A call has one section for sound. So a screen's sound travels in it, mixed with the voice.

import { SoundSources } from '../../shell/live/capture/sound-sources.ts';

export class SoundMix {
  readonly #context = new AudioContext();
  readonly #destination = this.#context.createMediaStreamDestination();
  readonly sources = new SoundSources(this.#destination);

  /** `onChanged` is called when `track` has changed. */
  constructor(onChanged: () => void) {
    this.#context.onstatechange = onChanged;
  }

  /** Undefined while the browser runs no sound, because the mix would then silence the voice too. */
  get track(): MediaStreamTrack | undefined {
    return this.#context.state === 'running' ? this.#destination.stream.getTracks()[0] : undefined;
  }

  close(): void {
    this.#context.onstatechange = null;
    void this.#context.close();
  }
}
