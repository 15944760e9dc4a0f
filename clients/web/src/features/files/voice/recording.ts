// Records from the microphone into a file.

import type { ActionError } from '@rockpool/client-core';
import { toCleanLine } from '@rockpool/protocol';
import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { getUserMedia } from '../../../platform/adapters/audio-session.ts';
import { texts } from '../../../platform/language/texts.ts';
import { release } from '../../../shell/live/capture/ask.ts';
import { recordedVoices } from '../../../shell/pictures/preview-kind.ts';
import { timeInName } from '../../../ui/file-name.ts';
import { ownError } from '../../../ui/own-error.ts';

const t = texts('voice', english);

export const RECORDING_MS_MAX = 15 * 60_000;
/** This is enough for speech. The longest recording then has 3.6 MB. */
const BITS_PER_SECOND = 32_000;
/**
 * The formats in which browsers record, with the endings of their files. The first that a browser knows is used. Only
 * Firefox records Ogg; Chromium cannot play its WebM.
 */
const FORMATS = [
  ['audio/ogg', 'ogg'],
  ['audio/webm', 'webm'],
  ['audio/mp4', 'm4a'],
] as const;

export const NOTHING_RECORDED = ownError(t, 'empty');
const UNSUPPORTED = ownError(t, 'unsupported');
const BUSY = ownError(t, 'busy');
/** The keys are the names of the errors of `getUserMedia`. */
const FAILURES = new Map([
  ['NotAllowedError', ownError(t, 'denied')],
  ['NotFoundError', ownError(t, 'noMicrophone')],
  ['NotSupportedError', UNSUPPORTED],
]);

export interface Recording {
  /** Resolves once the microphone is released: after `stop`, at the time limit, or when it is unplugged. */
  readonly file: Promise<File>;
  elapsedMs(): number;
  stop(): void;
}

export async function startRecording(): Promise<Recording | ActionError> {
  const format = FORMATS.find(([type]) => window.MediaRecorder?.isTypeSupported(type));
  if (format === undefined || navigator.mediaDevices === undefined) return UNSUPPORTED;
  let stream: MediaStream | undefined;
  try {
    stream = await getUserMedia({ audio: true });
    return record(stream, format);
  } catch (cause) {
    if (stream !== undefined) release(stream);
    return (cause instanceof Error && FAILURES.get(cause.name)) || BUSY;
  }
}

function record(stream: MediaStream, [type, ending]: (typeof FORMATS)[number]): Recording {
  const options = { mimeType: type, audioBitsPerSecond: BITS_PER_SECOND };
  const recorder = new MediaRecorder(stream, options);
  const name = toCleanLine(`${t('fileName', { time: timeInName(new Date()) })}.${ending}`);
  const parts: Blob[] = [];
  recorder.ondataavailable = ({ data }) => parts.push(data);
  recorder.start();
  const startMs = performance.now();
  let endMs: number | undefined;
  const stop = () => recorder.stop();
  const limit = setTimeout(stop, RECORDING_MS_MAX);
  const file = new Promise<File>((resolve) => {
    recorder.onstop = () => {
      endMs = performance.now();
      clearTimeout(limit);
      release(stream);
      const recorded = new File(parts, name, { type });
      recordedVoices.add(recorded);
      resolve(recorded);
    };
  });
  return { file, stop, elapsedMs: () => (endMs ?? performance.now()) - startMs };
}
