// Records what a broadcast sends into a file that ordinary players open.

import { timeInName } from '../../ui/file-name.ts';
import type { Input } from './input.ts';
import { t } from './texts.ts';

const FILE_EXTENSIONS = ['webm', 'mp4'] as const;
/** The browser may move finished parts from memory to its disk. */
const PART_MS = 10_000;

export const canRecord = () => 'MediaRecorder' in window;

/** The returned function ends the recording. It resolves to nothing if the browser recorded nothing. */
export function record(
  context: AudioContext,
  { sound, picture }: Input,
  canvas: HTMLCanvasElement,
): () => Promise<File | undefined> {
  const destination = context.createMediaStreamDestination();
  sound?.node.connect(destination);
  const stream = new MediaStream([
    ...(sound ? destination.stream.getTracks() : []),
    ...(picture ? canvas.captureStream().getTracks() : []),
  ]);
  const typeOf = (ending: string) => `${picture ? 'video' : 'audio'}/${ending}`;
  const ending =
    FILE_EXTENSIONS.find((it) => MediaRecorder.isTypeSupported(typeOf(it))) ?? FILE_EXTENSIONS[0];
  const type = typeOf(ending);
  const rate = picture && { videoBitsPerSecond: picture.bitsPerSecond };
  const recorder = new MediaRecorder(stream, { mimeType: type, ...rate });
  const name = `${t('fileName', { time: timeInName(new Date()) })}.${ending}`;
  const parts: Blob[] = [];
  recorder.ondataavailable = ({ data }) => parts.push(data);
  const stopped = new Promise((resolve) => recorder.addEventListener('stop', resolve));
  recorder.start(PART_MS);
  return async () => {
    recorder.stop();
    await stopped;
    const file = new File(parts, name, { type });
    return file.size > 0 ? file : undefined;
  };
}
