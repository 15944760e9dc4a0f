// Records from the microphone into a file.

import type { ActionError } from '@rockpool/client-core';
import { toCleanLine } from '@rockpool/protocol';
import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { getUserMedia } from '../../../platform/adapters/audio-session.ts';
import { texts } from '../../../platform/language/texts.ts';
import type { Recording } from '../../../shell/composer/draft.ts';
import { release } from '../../../shell/live/capture/ask.ts';
import { recordedVoices } from '../../../shell/pictures/preview-kind.ts';
import { timeInName } from '../../../ui/file-name.ts';
import { pageError } from '../../../ui/own-error.ts';

const t = texts('voice', english);

export const RECORDING_MS_MAX = 15 * 60_000;
/** The recorder delivers data this often, so at most this much is lost if the page closes during a recording. */
const SLICE_MS = 1_000;
/** This bit rate is enough for speech, and limits the longest recording to 3.6 MB. */
const BITS_PER_SECOND = 32_000;
/**
 * The recording formats and their file extensions, in order of preference. Only Firefox records Ogg. It is preferred
 * there because Chromium cannot play the WebM that Firefox records.
 */
const FORMATS = [
  ['audio/ogg', 'ogg'],
  ['audio/webm', 'webm'],
  ['audio/mp4', 'm4a'],
] as const;

export const NOTHING_RECORDED = pageError(t, 'empty');
const UNSUPPORTED = pageError(t, 'unsupported');
const BUSY = pageError(t, 'busy');
/** The keys are the names of the errors of `getUserMedia`. */
const FAILURES = new Map([
  ['NotAllowedError', pageError(t, 'denied')],
  ['NotFoundError', pageError(t, 'noMicrophone')],
  ['NotSupportedError', UNSUPPORTED],
]);

/** Begins to store a recording while it is made. The argument is an empty file with the recording's name and type. */
type StoreRecording = (named: File) => Recording['kept'];

export async function startRecording(keep: StoreRecording): Promise<Recording | ActionError> {
  const format = FORMATS.find(([type]) => window.MediaRecorder?.isTypeSupported(type));
  if (format === undefined || navigator.mediaDevices === undefined) return UNSUPPORTED;
  let stream: MediaStream | undefined;
  try {
    stream = await getUserMedia({ audio: true });
    return record(stream, format, keep);
  } catch (cause) {
    if (stream !== undefined) release(stream);
    return (cause instanceof Error && FAILURES.get(cause.name)) || BUSY;
  }
}

function record(
  stream: MediaStream,
  [type, ending]: (typeof FORMATS)[number],
  keep: StoreRecording,
): Recording {
  const options = { mimeType: type, audioBitsPerSecond: BITS_PER_SECOND };
  const recorder = new MediaRecorder(stream, options);
  const name = toCleanLine(`${t('fileName', { time: timeInName(new Date()) })}.${ending}`);
  const parts: Blob[] = [];
  const fileOf = (content: Blob[]) => {
    const recorded = new File(content, name, { type });
    recordedVoices.add(recorded);
    return recorded;
  };
  recorder.start(SLICE_MS);
  const kept = keep(fileOf([]));
  recorder.ondataavailable = ({ data }) => {
    if (data.size === 0) return;
    parts.push(data);
    kept?.add(data);
  };
  const startMs = performance.now();
  let endMs: number | undefined;
  const stop = () => recorder.stop();
  const limit = setTimeout(stop, RECORDING_MS_MAX);
  const file = new Promise<File>((resolve) => {
    recorder.onstop = () => {
      endMs = performance.now();
      clearTimeout(limit);
      release(stream);
      const recorded = fileOf(parts);
      kept?.finish(recorded);
      resolve(recorded);
    };
  });
  return { file, kept, stop, elapsedMs: () => (endMs ?? performance.now()) - startMs };
}
