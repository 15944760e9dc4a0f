// Opens what a person broadcasts: the microphone, the camera, the screen or a media file.

import type { ActionResult } from '@rockpool/client-core';
import { logged } from '../../platform/log.ts';
import { captureDevices, captureScreen, release } from '../../shell/live/capture.ts';
import { ownError } from '../../ui/own-error.ts';
import { t } from './texts.ts';

export type InputKind = 'microphone' | 'camera' | 'screen' | 'file';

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
  /** Starts a file. `onLost` is called when a device disappears, or with `all` when nothing is left to send. */
  start(onLost: (what: 'sound' | 'picture' | 'all') => void): void;
  close(): void;
}

/** Listeners forward up to three copies, so the rates suit a household's uplink. */
const LIMITS = {
  camera: { pixels: 960 * 540, framesPerSecond: 24, bitsPerSecond: 800_000 },
  screen: { pixels: 1920 * 1080, framesPerSecond: 8, bitsPerSecond: 1_200_000 },
  file: { pixels: 1280 * 720, framesPerSecond: 24, bitsPerSecond: 1_500_000 },
} as const;
const SIDE_MAX = 4096;
const UNPLAYABLE = ownError(t, 'unplayable');

export async function openInput(
  context: AudioContext,
  kind: InputKind,
  file: File | undefined,
): Promise<ActionResult<Input>> {
  if (kind === 'file') return file ? openFile(context, file) : { ok: false, error: UNPLAYABLE };
  const captured = await (kind === 'screen'
    ? captureScreen({ video: true, audio: true })
    : captureDevices({ audio: true, video: kind === 'camera' && { width: 960, height: 540 } }));
  if (!captured.ok) return captured;
  const stream = captured.value;
  if (kind === 'screen') {
    // A person who shares a screen usually talks about it. Without a microphone, only the screen is sent.
    const voice = await captureDevices({ audio: true });
    if (voice.ok) for (const track of voice.value.getTracks()) stream.addTrack(track);
  }
  return { ok: true, value: await fromStream(context, kind, stream) };
}

async function fromStream(
  context: AudioContext,
  kind: Exclude<InputKind, 'file'>,
  stream: MediaStream,
): Promise<Input> {
  const [[video], sounds] = [stream.getVideoTracks(), stream.getAudioTracks()];
  const node = context.createGain();
  for (const track of sounds)
    context.createMediaStreamSource(new MediaStream([track])).connect(node);
  const element = Object.assign(document.createElement('video'), {
    muted: true,
    playsInline: true,
  });
  if (video !== undefined) {
    element.srcObject = new MediaStream([video]);
    await element.play().catch(logged('The picture for a broadcast did not start.'));
  }
  return {
    kind,
    sound: sounds.length > 0 ? { node, channels: kind === 'screen' ? 2 : 1 } : undefined,
    picture:
      kind === 'microphone' ? undefined : pictureOf(element, kind, video?.getSettings().frameRate),
    start(onLost) {
      for (const track of stream.getTracks()) {
        track.onended = () => {
          const isOver = !stream.active || (kind === 'screen' && track === video);
          if (track === video) element.srcObject = null;
          onLost(isOver ? 'all' : track === video ? 'picture' : 'sound');
        };
      }
    },
    close: () => release(stream),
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
  const node = context.createGain();
  context.createMediaElementSource(element).connect(node);
  // The person hears what they send.
  node.connect(context.destination);
  const start: Input['start'] = (onLost) => {
    element.onended = element.onerror = () => onLost('all');
    element.play().catch(() => onLost('all'));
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
  // Encoders need even sides.
  const even = (side: number) => Math.max(2, 2 * Math.round((side * scale) / 2));
  const [width, height] = [even(videoWidth), even(videoHeight)];
  const share = Math.sqrt((width * height) / limit.pixels);
  return {
    ...{ element, width, height },
    framesPerSecond: Math.min(limit.framesPerSecond, frameRate || limit.framesPerSecond),
    bitsPerSecond: Math.round(limit.bitsPerSecond * share),
  };
}
