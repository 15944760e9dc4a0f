// Reads the encoded audio and video of a file or a stream. Nothing is decoded or converted.

import {
  ADTS,
  EncodedPacketSink,
  FilePathSource,
  FLAC,
  Input,
  type InputTrack,
  MATROSKA,
  MP3,
  MP4,
  MPEG_TS,
  OGG,
  QTFF,
  ReadableStreamSource,
  WAVE,
  WEBM,
} from 'mediabunny';
import { AgentError } from '../../platform/agent-errors.ts';
import type { BroadcastOptions, MediaChunk } from './api.ts';

/** Playlist formats are omitted, because a playlist would make this command open the files and URLs that it names. */
const FORMATS = [MP4, QTFF, MATROSKA, WEBM, MPEG_TS, OGG, MP3, ADTS, FLAC, WAVE];
/**
 * Most browsers decode these codecs with WebCodecs. Vorbis is omitted, because its setup data is too large for the
 * broadcast's announcement.
 */
const PLAYABLE: readonly (string | null)[] = [
  'avc',
  'vp8',
  'vp9',
  'av1',
  'opus',
  'aac',
  'mp3',
  'flac',
];

/** The largest width or height, in pixels, that a broadcast's announcement can state. */
const SIDE_MAX = 4096;

export interface MediaInput {
  readonly tracks: Pick<BroadcastOptions, 'audio' | 'video'>;
  /** Each iterable yields one track's chunks in decoding order. The timestamps may begin at any value, even below 0. */
  readonly chunks: readonly AsyncIterable<MediaChunk>[];
  /** True if the timestamps may jump, as they do where two MPEG transport streams were joined. */
  readonly hasCuts: boolean;
  /** Stops reading, even if the input is a stream that sends nothing. */
  close(): void;
}

/** Rejects with BROADCAST_UNREADABLE or BROADCAST_CODEC. Reading the chunks later can fail in the same way. */
export async function openMedia(
  from: string | AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<MediaInput> {
  const source =
    typeof from === 'string'
      ? new FilePathSource(from)
      : // An unhandled stream error is ignored here, because the next read reports it.
        new ReadableStreamSource(streamOf(from), { handleUnhandledError() {} });
  const input = new Input({ source, formats: FORMATS });
  const close = () => input.dispose();
  signal.addEventListener('abort', close);
  try {
    // Every error here counts as an unknown format, because the library fails an assertion on an input of only a few
    // bytes.
    const format = await input.getFormat().catch((cause: unknown) => {
      throw new AgentError('BROADCAST_UNREADABLE', 'Its format is unknown.', { cause });
    });
    const audio = await playable(await input.getAudioTracks(), 'sound');
    const video = await playable(await input.getVideoTracks(), 'picture');
    // Phones store a portrait video sideways, with rotation metadata that listeners would not receive.
    if (await video?.getRotation())
      throw new AgentError('BROADCAST_CODEC', 'Its picture is stored turned.');
    const [sound, picture] = [await audio?.getDecoderConfig(), await video?.getDecoderConfig()];
    if (!sound && !picture)
      throw new AgentError('BROADCAST_UNREADABLE', 'It has no sound or picture.');
    const tracks = {
      ...(sound && {
        audio: {
          ...codecOf(sound),
          sampleRate: sound.sampleRate,
          channels: sound.numberOfChannels,
        },
      }),
      ...(picture && { video: { ...codecOf(picture), ...sizeOf(picture) } }),
    };
    const chunks = [audio, video].flatMap((it) => (it ? chunksOf(it) : []));
    return { tracks, chunks, hasCuts: format === MPEG_TS, close };
  } catch (error) {
    close();
    throw unreadable(error);
  }
}

function streamOf(parts: AsyncIterable<Uint8Array>): ReadableStream<Uint8Array> {
  const iterator = parts[Symbol.asyncIterator]();
  return new ReadableStream({
    async pull(stream) {
      const { done, value } = await iterator.next();
      if (done) stream.close();
      else stream.enqueue(value);
    },
    async cancel() {
      await iterator.return?.();
    },
  });
}

/**
 * Returns the first track that browsers can play. Throws if there are tracks but none is playable, so that a film is
 * never sent without its sound or its picture.
 */
async function playable<Track extends InputTrack>(tracks: readonly Track[], what: string) {
  const codecs = await Promise.all(tracks.map((track) => track.getCodec()));
  const found = tracks.find((_, at) => PLAYABLE.includes(codecs[at] ?? null));
  if (found !== undefined || tracks.length === 0) return found;
  throw new AgentError('BROADCAST_CODEC', `Its ${what} is ${codecs[0] ?? 'of an unknown kind'}.`);
}

function codecOf({
  codec,
  description,
}: {
  codec: string;
  description?: ArrayBufferLike | ArrayBufferView;
}) {
  if (description === undefined) return { codec };
  const bytes = ArrayBuffer.isView(description)
    ? new Uint8Array(description.buffer, description.byteOffset, description.byteLength)
    : new Uint8Array(description);
  return { codec, description: bytes };
}

/**
 * Returns the size at which listeners show the video. It can differ from the coded size, because DVDs and many
 * television programmes have non-square pixels.
 */
function sizeOf(picture: {
  codedWidth?: number | undefined;
  codedHeight?: number | undefined;
  displayAspectWidth?: number | undefined;
  displayAspectHeight?: number | undefined;
}) {
  const { codedWidth = 0, codedHeight = 0 } = picture;
  const { displayAspectWidth: width = codedWidth, displayAspectHeight: height = codedHeight } =
    picture;
  const fits = Math.max(width, height) <= SIDE_MAX;
  return fits ? { width, height } : { width: codedWidth, height: codedHeight };
}

/** Reads one chunk at a time, because reading ahead would evict data that the other track still needs from a stream's cache. */
async function* chunksOf(input: InputTrack): AsyncGenerator<MediaChunk> {
  const sink = new EncodedPacketSink(input);
  const track = input.isVideoTrack() ? 'video' : 'audio';
  try {
    for (let it = await sink.getFirstPacket(); it !== null; it = await sink.getNextPacket(it)) {
      const timestampUs = Math.round(it.timestamp * 1e6);
      if (it.data.length > 0) yield { track, isKey: it.type === 'key', timestampUs, data: it.data };
    }
  } catch (error) {
    throw unreadable(error);
  }
}

function unreadable(cause: unknown): AgentError {
  if (cause instanceof AgentError) return cause;
  const detail = cause instanceof Error ? cause.message : '';
  return new AgentError('BROADCAST_UNREADABLE', detail, { cause });
}
