// Records what a broadcast sends into a file that ordinary players open.

import { toCleanLine } from '@rockpool/protocol';
import { logged } from '../../platform/log.ts';
import { timeInName } from '../../ui/file-name.ts';
import type { Input } from './input.ts';
import { t } from './texts.ts';

const FILE_EXTENSIONS = ['webm', 'mp4'] as const;
/** The recorder delivers a blob this often, so that the browser can move finished blobs from memory to disk. */
const PART_MS = 10_000;

export const canRecord = () => 'MediaRecorder' in window;

/**
 * Returns a function that ends the recording. That function resolves to the file, or to undefined if the browser
 * recorded nothing.
 */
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
  const name = toCleanLine(`${t('fileName', { time: timeInName(new Date()) })}.${ending}`);
  const parts: Blob[] = [];
  recorder.ondataavailable = ({ data }) => parts.push(data);
  const stopped = new Promise((resolve) => recorder.addEventListener('stop', resolve));
  recorder.start(PART_MS);
  // The module is loaded at the start, because the servers may be unreachable when the broadcast ends.
  const repacking = import('./repack.ts').catch(logged('A recording will have no duration.'));
  return async () => {
    recorder.stop();
    await stopped;
    const recorded = new Blob(parts);
    if (recorded.size === 0) return undefined;
    const repacked = await (await repacking)
      ?.repack(recorded, ending)
      .catch(logged('A recording has no duration.'));
    return new File([repacked ?? recorded], name, { type });
  };
}
