// Shrinks a video by re-encoding it as H.264 and AAC in MP4, which every phone plays. The result has no metadata, such
// as a location.

import {
  BlobSource,
  Conversion,
  Input,
  MP4,
  Mp4OutputFormat,
  Output,
  QTFF,
  Quality,
  WEBM,
} from 'mediabunny';
import { blobTarget } from '../pictures/blob-target.ts';

const PIXELS_MAX = 1280 * 720;
const FRAMES_PER_SECOND_MAX = 30;
const MEASURED_FRAMES = 100;
const BITS_PER_SECOND = 2_000_000;
/** A result above this fraction of the original size is not worth the wait and the loss of quality. */
const SHARE_OF_SIZE_MAX = 0.7;
/** The result's size is limited, because some browsers keep a whole blob in memory. */
const RESULT_BYTES_MAX = 250_000_000;
const TICK_MS = 250;
/** The timeout counts timer ticks instead of elapsed time, so that it does not expire while the page is frozen. */
const IDLE_TICKS_MAX = 240;
const ATTEMPTS_MAX = 3;

interface Shrinking {
  isCancelled(): boolean;
  /** `share` runs from 0 to 1. */
  onProgress(share: number): void;
}

/**
 * Resolves to undefined if shrinking is cancelled, or if the video would not get clearly smaller or would lose its
 * picture or sound in this browser.
 */
export async function smallerVideo(file: File, shrinking: Shrinking): Promise<File | undefined> {
  for (let attempt = 1; ; attempt++) {
    const input = new Input({ source: new BlobSource(file), formats: [MP4, QTFF, WEBM] });
    let wasHidden = false;
    const onHidden = () => {
      wasHidden = true;
    };
    document.addEventListener('visibilitychange', onHidden);
    try {
      const mp4 = await convert(input, file.size, shrinking);
      const name = `${file.name.replace(/\.\w+$/, '')}.mp4`;
      return mp4 && new File([mp4], name, { type: 'video/mp4', lastModified: file.lastModified });
    } catch (cause) {
      // Phones reclaim the codecs of a hidden page, so retry in that case instead of sending the original.
      if (!wasHidden || attempt === ATTEMPTS_MAX) throw cause;
    } finally {
      document.removeEventListener('visibilitychange', onHidden);
      input.dispose();
    }
    if (document.hidden)
      await new Promise((shown) =>
        document.addEventListener('visibilitychange', shown, { once: true }),
      );
  }
}

async function convert(
  input: Input,
  bytes: number,
  { isCancelled, onProgress }: Shrinking,
): Promise<Blob | undefined> {
  const bytesMax = Math.min(SHARE_OF_SIZE_MAX * bytes, RESULT_BYTES_MAX);
  const { target, written } = blobTarget();
  const output = new Output({ format: new Mp4OutputFormat(), target });
  const { promise, resolve, reject } = Promise.withResolvers<Blob | undefined>();
  let share: number | undefined;
  let idleTicks = 0;
  const timer = setInterval(() => {
    if (isCancelled() || written().size > bytesMax) resolve(undefined);
    else if (++idleTicks > IDLE_TICKS_MAX) reject(new Error('a codec does not answer'));
    else if (share !== undefined) onProgress(share);
  }, TICK_MS);
  let conversion: Conversion | undefined;
  const run = async () => {
    conversion = await plan(input, output, bytesMax);
    if (conversion === undefined) return undefined;
    conversion.onProgress = (done) => {
      share = done;
      idleTicks = 0;
    };
    await conversion.execute();
    return written().size <= bytesMax ? written() : undefined;
  };
  run().then(resolve, reject);
  return promise.finally(() => {
    clearInterval(timer);
    // `cancel` rejects if a codec has failed earlier, and that failure is already reported.
    if (conversion?.state === 'executing') conversion.cancel().catch(() => {});
  });
}

async function plan(
  input: Input,
  output: Output,
  bytesMax: number,
): Promise<Conversion | undefined> {
  const track = (await input.canRead()) && (await input.getPrimaryVideoTrack());
  if (!track || ((await input.computeDuration()) * BITS_PER_SECOND) / 8 > bytesMax)
    return undefined;
  const [width, height] = [await track.getDisplayWidth(), await track.getDisplayHeight()];
  const { averagePacketRate } = await track.computePacketStats(MEASURED_FRAMES);
  const conversion = await Conversion.init({
    input,
    output,
    video: {
      codec: 'avc',
      quality: new Quality({ bitrate: BITS_PER_SECOND }),
      width: Math.round(width * Math.min(1, Math.sqrt(PIXELS_MAX / (width * height)))),
      ...(Math.round(averagePacketRate) > FRAMES_PER_SECOND_MAX && {
        frameRate: FRAMES_PER_SECOND_MAX,
      }),
    },
    // Phones record AAC, which is copied and so needs no encoder.
    audio: { codec: 'aac' },
    tags: {},
    showWarnings: false,
  });
  // Newer iPhones add a second audio track in their own spatial format. Only such an unknown audio track may be
  // discarded.
  const hasSound = conversion.utilizedTracks.some((it) => it.isAudioTrack());
  const isWhole = conversion.discardedTracks.every(
    (it) => hasSound && it.track.isAudioTrack() && it.reason === 'unknown_source_codec',
  );
  return isWhole && isValidAvcRecord(await sampleAvcRecord()) ? conversion : undefined;
}

/**
 * Detects a bug in Firefox, which duplicates the first byte of the first parameter set in an AVC configuration record,
 * so that some players cannot decode the video. The profile in that set then differs from the profile in the record's
 * header (ISO/IEC 14496-15).
 */
export function isValidAvcRecord(record: Uint8Array): boolean {
  return record.length > 9 && record[1] === record[9];
}

/** Encodes one frame, and resolves with the configuration record that this browser writes. */
async function sampleAvcRecord(): Promise<Uint8Array> {
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
  const encoder = new VideoEncoder({
    output: (_, meta) => resolve(new Uint8Array(meta?.decoderConfig?.description as ArrayBuffer)),
    error: reject,
  });
  const size = { width: 640, height: 480 };
  const canvas = new OffscreenCanvas(size.width, size.height);
  canvas.getContext('2d')?.fillRect(0, 0, 1, 1);
  const frame = new VideoFrame(canvas, { timestamp: 0 });
  encoder.configure({ codec: 'avc1.64001f', ...size });
  encoder.encode(frame);
  frame.close();
  encoder.flush().catch(reject);
  return promise.finally(() => encoder.state === 'closed' || encoder.close());
}
