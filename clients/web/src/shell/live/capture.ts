// Asks the browser for the microphone, the camera or the screen, and says in words why it refuses.

import type { ActionResult } from '@rockpool/client-core';
import english from '../../../messages/en/capture.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { ownError } from '../../ui/own-error.ts';

const t = texts('capture', english);

const UNSUPPORTED = ownError(t, 'unsupported');
const BUSY = ownError(t, 'busy');
const MISSING = ownError(t, 'missing');
const NO_SCREEN = ownError(t, 'noScreen');
/** The keys are the names of the errors of `getUserMedia`. */
const FAILURES = new Map([
  ['NotAllowedError', ownError(t, 'denied')],
  ['NotFoundError', MISSING],
  ['OverconstrainedError', MISSING],
  ['NotSupportedError', UNSUPPORTED],
]);

/** Phones cannot capture their screen. */
export const canCaptureScreen = () => navigator.mediaDevices?.getDisplayMedia !== undefined;

export async function captureDevices(
  wanted: MediaStreamConstraints,
): Promise<ActionResult<MediaStream>> {
  if (navigator.mediaDevices === undefined) return { ok: false, error: UNSUPPORTED };
  try {
    return { ok: true, value: await navigator.mediaDevices.getUserMedia(wanted) };
  } catch (cause) {
    return { ok: false, error: FAILURES.get((cause as Error).name) ?? BUSY };
  }
}

/** Call it at once after a click. */
export async function captureScreen(
  wanted: DisplayMediaStreamOptions,
): Promise<ActionResult<MediaStream>> {
  try {
    return { ok: true, value: await navigator.mediaDevices.getDisplayMedia(wanted) };
  } catch {
    return { ok: false, error: NO_SCREEN };
  }
}

export function release(stream: MediaStream): void {
  for (const track of stream.getTracks()) track.stop();
}
