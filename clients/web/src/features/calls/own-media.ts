// The media that this page sends in a call: the camera, the screen with its sound, and the microphone unless the person
// is muted.

import type { CallMedia } from '@rockpool/client-core';
import { pageStorage, storeIfPossible } from '../../platform/adapters/borrowed-computer.ts';
import { Capture } from '../../shell/live/capture/capture.ts';
import { Observable } from '../../ui/observable.ts';
import type { Tracks } from './call-connection.ts';
import { SoundMix } from './sound-mix.ts';

interface MicrophoneControls {
  readonly isMuted: boolean;
  /** With push-to-talk, the microphone is on only while `isTalking` is true. */
  readonly isPushToTalk: boolean;
  readonly isTalking: boolean;
}

export interface OwnMediaState extends MicrophoneControls {
  readonly tracks: Tracks;
  /** The media state that is announced to the other devices. */
  readonly sent: CallMedia;
}

const PUSH_TO_TALK_KEY = 'rockpool-call-push-to-talk';

export class OwnMedia {
  readonly capture = new Capture();
  readonly state = new Observable<OwnMediaState>({
    isMuted: false,
    isPushToTalk: Boolean(pageStorage().getItem(PUSH_TO_TALK_KEY)),
    isTalking: false,
    tracks: {},
    sent: { hasMicrophone: false, hasCamera: false, hasScreen: false },
  });
  #mix: SoundMix | undefined;

  constructor() {
    this.capture.state.subscribe(() => this.#change({}));
  }

  setMuted(isMuted: boolean): void {
    this.#change({ isMuted });
    if (!isMuted && this.capture.state.get().lacksMicrophone)
      void this.capture.turnOn('microphone');
  }

  setTalking(isTalking: boolean): void {
    if (isTalking !== this.state.get().isTalking) this.#change({ isTalking });
  }

  setPushToTalk(isPushToTalk: boolean): void {
    storeIfPossible(PUSH_TO_TALK_KEY, isPushToTalk ? 'on' : '');
    // Turning push-to-talk off mutes the microphone, so that the person is not suddenly heard.
    this.#change({ isPushToTalk, isTalking: false, isMuted: !isPushToTalk });
  }

  #change(part: Partial<MicrophoneControls>): void {
    const wishes = { ...this.state.get(), ...part };
    const { tracks, paused } = this.capture.state.get();
    const { microphone, camera, screen, screenSound } = tracks;
    if (microphone)
      microphone.enabled = !wishes.isMuted && (!wishes.isPushToTalk || wishes.isTalking);
    if (screenSound === undefined) {
      this.#mix?.close();
      this.#mix = undefined;
    } else {
      this.#mix ??= new SoundMix(() => this.#change({}));
      this.#mix.sources.set([microphone, screenSound]);
    }
    this.state.set({
      ...wishes,
      tracks: { microphone: this.#mix?.track ?? microphone, camera, screen },
      sent: {
        hasMicrophone: !!microphone && !wishes.isMuted && !paused.includes('microphone'),
        hasCamera: !!camera && !paused.includes('camera'),
        hasScreen: !!screen,
      },
    });
  }
}
