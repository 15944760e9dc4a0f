// Asks the browser for the microphone, the camera or the screen, and turns a refusal into a readable error.

import type { ActionError } from '@rockpool/client-core';
import { getUserMedia } from '../../../platform/adapters/audio-session.ts';
import { pageError } from '../../../ui/own-error.ts';
import type { Sensor } from './devices.ts';
import { t } from './texts.ts';

/** Neither field is set if the person has cancelled. */
export interface Answer {
  readonly stream?: MediaStream;
  readonly error?: ActionError;
}

const UNSUPPORTED = pageError(t, 'unsupported');
export const NO_SCREEN = pageError(t, 'noScreen');
const FAILURES = {
  microphone: {
    denied: pageError(t, 'microphoneDenied'),
    missing: pageError(t, 'microphoneMissing'),
    busy: pageError(t, 'microphoneBusy'),
  },
  camera: {
    denied: pageError(t, 'cameraDenied'),
    missing: pageError(t, 'cameraMissing'),
    busy: pageError(t, 'cameraBusy'),
  },
};
const CAMERA = { width: 960, height: 540, frameRate: 24 };
const SCREEN = {
  video: { frameRate: 15 },
  // The page's own audio is excluded, because the system's sound includes the voices of a call, which the speakers
  // would hear as an echo.
  audio: { restrictOwnAudio: true } as MediaTrackConstraints,
};

/** Phones cannot capture their screen. */
export const canCaptureScreen = () => navigator.mediaDevices?.getDisplayMedia !== undefined;

/** Tries each set of constraints in order, and opens the first matching device. */
export async function askForSensor(
  sensor: Sensor,
  wishes: readonly MediaTrackConstraints[],
): Promise<Answer> {
  if (navigator.mediaDevices === undefined) return { error: UNSUPPORTED };
  const { denied, missing, busy } = FAILURES[sensor];
  for (const wish of wishes) {
    try {
      const wanted = sensor === 'camera' ? { video: { ...CAMERA, ...wish } } : { audio: wish };
      return { stream: await getUserMedia(wanted) };
    } catch (cause) {
      const { name } = cause as Error;
      if (name === 'NotFoundError' || name === 'OverconstrainedError') continue;
      if (name === 'NotSupportedError') return { error: UNSUPPORTED };
      return { error: name === 'NotAllowedError' ? denied : busy };
    }
  }
  return { error: missing };
}

/** Call this directly after a click, because browsers require a user gesture for screen capture. */
export async function askForScreen(): Promise<Answer> {
  try {
    return { stream: await navigator.mediaDevices.getDisplayMedia(SCREEN) };
  } catch (cause) {
    // Only the error message distinguishes Chromium's "Permission denied by system" from a cancelled picker.
    const { name, message } = cause as Error;
    return name === 'NotAllowedError' && !/system/i.test(message) ? {} : { error: NO_SCREEN };
  }
}

export function release(stream: MediaStream): void {
  for (const track of stream.getTracks()) track.stop();
}
