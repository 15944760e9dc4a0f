// Opens what a person broadcasts: the microphone, the camera, the screen or a media file.

import type { ActionResult } from '@rockpool/client-core';
import { logged } from '../../platform/log.ts';
import { NO_SCREEN } from '../../shell/live/capture/ask.ts';
import type { Capture } from '../../shell/live/capture/capture.ts';
import type { Sensor } from '../../shell/live/capture/devices.ts';
import { SoundSources } from '../../shell/live/capture/sound-sources.ts';
import { pageError } from '../../ui/own-error.ts';
import { t } from './texts.ts';

export type InputKind = 'microphone' | 'camera' | 'screen' | 'file';
type CapturedKind = Exclude<InputKind, 'file'>;

export interface Picture {
  readonly element: HTMLVideoElement;
  readonly width: number;
  readonly height: number;
  readonly framesPerSecond: number;
  readonly bitsPerSecond: number;
}

export interface Input {
  readonly kind: InputKind;
  readonly sound?: { readonly node: GainNode; readonly channels: number } | undefined;
  readonly picture?: Picture | undefined;
  /**
   * Starts playback if the input is a file. `onEnded` is called when the file ends, or when the person stops sharing
   * their screen.
   */
  start(onEnded: () => void): void;
  close(): void;
}

/** Each listener forwards up to three copies of the stream, so the bit rates are chosen to suit a household's uplink. */
const LIMITS = {
  camera: { pixels: 960 * 540, framesPerSecond: 24, bitsPerSecond: 800_000 },
  screen: { pixels: 1920 * 1080, framesPerSecond: 8, bitsPerSecond: 1_200_000 },
  file: { pixels: 1280 * 720, framesPerSecond: 24, bitsPerSecond: 1_500_000 },
} as const;
const SIDE_MAX = 4096;
const UNPLAYABLE = pageError(t, 'unplayable');

export interface InputChoice {
  readonly kind: InputKind;
  readonly file?: File | undefined;
  /** The capture may already be running for a preview. Closing the input closes the capture. */
  readonly capture: Capture;
}

/** Returns the kinds of capture devices that a person can choose for this kind of broadcast. */
export function sensorsOf(kind: InputKind): readonly Sensor[] {
  if (kind === 'file') return [];
  return kind === 'camera' ? ['camera', 'microphone'] : ['microphone'];
}

/** Turns on the microphone, and the camera or screen if `kind` needs it. Call this immediately after a click. */
export async function captureFor(kind: CapturedKind, capture: Capture): Promise<void> {
  const { tracks } = capture.state.get();
  // The microphone is always included, because a person who shows something usually talks about it.
  const sources = [...new Set([kind, 'microphone'] as const)].filter((source) => !tracks[source]);
  await Promise.all(sources.map((source) => capture.turnOn(source)));
  // If the person has cancelled the choice of a screen, the microphone is turned off, because nothing on the page would
  // show that it is on.
  if (kind === 'screen' && !capture.state.get().tracks.screen) capture.turnOff('microphone');
}

export async function openInput(
  context: AudioContext,
  { kind, file, capture }: InputChoice,
): Promise<ActionResult<Input>> {
  if (kind === 'file') return file ? openFile(context, file) : { ok: false, error: UNPLAYABLE };
  await captureFor(kind, capture);
  const { tracks, failures } = capture.state.get();
  // A camera or a screen can be broadcast even if the microphone has failed.
  if (tracks[kind]) return { ok: true, value: await fromCapture(context, kind, capture) };
  // The error is returned to the caller, so the capture's own notice is dismissed to avoid showing the error twice.
  capture.dismiss(kind);
  return { ok: false, error: failures[kind] ?? NO_SCREEN };
}

/** The audio node and the video element stay the same for the whole broadcast, even if the person switches capture devices. */
async function fromCapture(
  context: AudioContext,
  kind: CapturedKind,
  capture: Capture,
): Promise<Input> {
  const node = context.createGain();
  const sounds = new SoundSources(node);
  const element = Object.assign(document.createElement('video'), {
    muted: true,
    playsInline: true,
  });
  let video: MediaStreamTrack | undefined;
  let onEnded = () => {};
  const follow = async () => {
    const { microphone, screenSound, camera, screen } = capture.state.get().tracks;
    sounds.set([microphone, screenSound]);
    if (kind === 'screen' && screen === undefined) return onEnded();
    if ((camera ?? screen) === video) return;
    video = camera ?? screen;
    element.srcObject = video ? new MediaStream([video]) : null;
    if (video) await element.play().catch(logged('The picture for a broadcast did not start.'));
  };
  const unfollow = capture.state.subscribe(follow);
  await follow();
  return {
    kind,
    // The broadcast has an audio track even without a microphone, because a microphone may be connected later.
    sound: { node, channels: kind === 'screen' ? 2 : 1 },
    picture:
      kind === 'microphone' ? undefined : pictureOf(element, kind, video?.getSettings().frameRate),
    start(ended) {
      onEnded = ended;
      // The person may have stopped sharing the screen since the input was opened.
      void follow();
    },
    close() {
      unfollow();
      capture.close();
    },
  };
}

async function openFile(context: AudioContext, file: File): Promise<ActionResult<Input>> {
  const element = Object.assign(document.createElement('video'), { playsInline: true });
  const url = URL.createObjectURL(file);
  const close = () => {
    element.pause();
    URL.revokeObjectURL(url);
  };
  const isPlayable = await new Promise<boolean>((resolve) => {
    element.onloadedmetadata = () => resolve(true);
    element.onerror = () => resolve(false);
    element.src = url;
  });
  if (!isPlayable) {
    close();
    return { ok: false, error: UNPLAYABLE };
  }
  // A film's speech is in the centre channel. Web Audio mixes that channel into stereo only from six channels, and
  // drops it from 3, 5, 7 or 8, so every file is converted to six channels first. A mono file then plays from the
  // centre, 3 dB quieter.
  const node = new GainNode(context, { channelCount: 6, channelCountMode: 'explicit' });
  context.createMediaElementSource(element).connect(node);
  // The file also plays through the speakers, so that the person hears what they send.
  node.connect(context.destination);
  const start: Input['start'] = (onEnded) => {
    element.onended = element.onerror = onEnded;
    element.play().catch(onEnded);
  };
  const [sound, picture] = [{ node, channels: 2 }, pictureOf(element, 'file')];
  return { ok: true, value: { kind: 'file', sound, picture, start, close } };
}

function pictureOf(
  element: HTMLVideoElement,
  kind: keyof typeof LIMITS,
  frameRate?: number,
): Picture | undefined {
  const { videoWidth, videoHeight } = element;
  if (videoWidth === 0 || videoHeight === 0) return undefined;
  const limit = LIMITS[kind];
  const fitting = Math.sqrt(limit.pixels / (videoWidth * videoHeight));
  const scale = Math.min(1, fitting, SIDE_MAX / Math.max(videoWidth, videoHeight));
  // Video encoders need an even width and height.
  const even = (side: number) => Math.max(2, 2 * Math.round((side * scale) / 2));
  const [width, height] = [even(videoWidth), even(videoHeight)];
  const share = Math.sqrt((width * height) / limit.pixels);
  return {
    ...{ element, width, height },
    framesPerSecond: Math.min(limit.framesPerSecond, frameRate || limit.framesPerSecond),
    bitsPerSecond: Math.round(limit.bitsPerSecond * share),
  };
}
