// Mixes a shared screen's sound with the microphone, because a call has only one media section for audio.

import { SoundSources } from '../../shell/live/capture/sound-sources.ts';

export class SoundMix {
  readonly #context = new AudioContext();
  readonly #destination = this.#context.createMediaStreamDestination();
  readonly sources = new SoundSources(this.#destination);

  /** `onChanged` is called when `track` has changed. */
  constructor(onChanged: () => void) {
    this.#context.onstatechange = onChanged;
  }

  /** Undefined while the audio context is not running: the mix is then silent, so the plain microphone is sent. */
  get track(): MediaStreamTrack | undefined {
    return this.#context.state === 'running' ? this.#destination.stream.getTracks()[0] : undefined;
  }

  close(): void {
    this.#context.onstatechange = null;
    void this.#context.close();
  }
}
