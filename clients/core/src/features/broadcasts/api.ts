// Declares broadcasts for user interfaces and programs. The engine forwards encoded chunks, and never decodes them.

import type { ActionResult } from '../../base/result.ts';
import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** Describes a chunk of sound or video, as WebCodecs encodes it. */
export interface MediaChunk {
  readonly track: 'audio' | 'video';
  /** Decoding can begin at a key chunk. The flag is read only for video, which should have a key frame every two seconds. */
  readonly isKey: boolean;
  /** The timestamp is a non-negative integer. Both tracks count from the same moment. */
  readonly timestampUs: number;
  /** The data has at most BROADCAST_CHUNK_BYTES_MAX bytes. */
  readonly data: Uint8Array;
}

/** Describes the tracks for a decoder. At least one track is present, and `codec` is a WebCodecs codec string. */
export interface BroadcastTracks {
  readonly audio?: {
    readonly codec: string;
    readonly sampleRate: number;
    readonly channels: number;
    readonly description?: Uint8Array;
  };
  readonly video?: {
    readonly codec: string;
    readonly width: number;
    readonly height: number;
    readonly description?: Uint8Array;
  };
}

/** Says whose devices may relay a broadcast. With `nobody`, at most three devices can listen. */
export type BroadcastRelays = 'members' | 'owners' | 'nobody';

export interface BroadcastView extends BroadcastTracks {
  readonly id: Id;
  /** The title may be empty. */
  readonly title: string;
  readonly userId: Id;
  readonly deviceId: Id;
  /** The field is true if this device is the broadcast's source. */
  readonly isHere: boolean;
  readonly relays: BroadcastRelays;
  /** The source has announced that it records the broadcast, in order to send the recording as a file. */
  readonly isRecorded: boolean;
  /** Smooth playback matters more than low delay, so listeners should buffer a few seconds. Omitted if false. */
  readonly isFilm?: boolean;
  /** In a closed broadcast, the source decides who may listen. */
  readonly isClosed: boolean;
  /** Counts the listening devices, based on the listeners' own reports. */
  readonly listeners: number;
}

export interface SourceStatus {
  readonly isEnded: boolean;
  readonly listeners: number;
  /** Counts the listeners whose sound has had gaps in the last few seconds. */
  readonly withGaps?: number;
  /** Counts the listeners that have shown only some of the video frames. */
  readonly withFewerPictures?: number;
  /** Counts the devices to which the source sends directly, which are at most three. */
  readonly copies: number;
  /** If true, none of the devices to which the source sends keeps up, so the source should lower its bit rate. */
  readonly isCongested: boolean;
}

export interface BroadcastOptions extends BroadcastTracks {
  readonly title?: string;
  /** The default is `members`. */
  readonly relays?: BroadcastRelays;
  readonly isRecorded?: boolean;
  /** For a film, steady picture and sound matter more than a short delay, so listeners keep a longer buffer. */
  readonly isFilm?: boolean;
  /** Decides whether a device may listen. If this function is omitted, all members may listen. */
  admit?(who: { readonly userId: Id; readonly deviceId: Id }): boolean | Promise<boolean>;
  /** Called every second, and at the end. If the callback rejects, the broadcast ends. */
  onStatus?(status: SourceStatus): unknown;
}

export interface Broadcast {
  readonly id: Id;
  /** Chunks must be pushed in decoding order, at the pace of playback. */
  push(chunks: readonly MediaChunk[]): Promise<ActionResult>;
  end(): Promise<void>;
}

export interface ListenerStatus {
  /**
   * `asking`: the source has not yet said whether this device may listen. `seeking`: no packets arrive, and this device
   * is searching for a sender. `refused` and `ended` are final.
   */
  readonly state: 'asking' | 'seeking' | 'playing' | 'refused' | 'ended';
  /** Estimates the delay from the source's engine to this device's engine. */
  readonly delayMs: number;
  /** This share of the packets was lost in the last few seconds. */
  readonly lossPercent: number;
  /** This share of the video was skipped in the last few seconds, because the network path is too slow for it. */
  readonly thinnedPercent?: number;
  /**
   * This is the sum of the round-trip times of all hops from the source. A lost packet is retransmitted, and so arrives
   * late by a few times this value.
   */
  readonly roundTripMs?: number;
  /** Counts the connections between the source and this device. */
  readonly hops: number;
  /** Counts the devices to which this device relays the broadcast. */
  readonly copies: number;
}

/**
 * Reports how much of each track a listener has actually played in the last few seconds. If a field is omitted, the
 * engine assumes that all that arrived was played.
 */
export interface Played {
  readonly soundPercent?: number;
  readonly picturePercent?: number;
}

export interface ListeningSession {
  stop(): void;
  /** Reports the quality of playback, so that the source learns how many listeners have gaps in sound or video. */
  report?(played: Played): void;
}

/** If one of these callbacks rejects, listening ends. */
export interface ListenerEvents {
  /**
   * Video begins with a key frame, also after a loss. The first chunks may be some seconds old, because a listener starts at
   * the newest key frame. Each track is in order, but sound may overtake pictures.
   */
  onChunks(chunks: readonly MediaChunk[]): unknown;
  /** Called every second, and when `state` changes. */
  onStatus(status: ListenerStatus): unknown;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Lists the running broadcasts. The field is omitted if there are none. */
    readonly broadcasts?: readonly BroadcastView[];
  }
}

const ERRORS = {
  BROADCAST_RUNNING: {
    message: 'This device already broadcasts in this pool.',
    remedy: 'End that broadcast first.',
  },
  BROADCAST_ENDED: {
    message: 'The broadcast has ended.',
    remedy: 'Wait for a new one, or start one.',
  },
  BROADCAST_INVALID: {
    message: 'The broadcast cannot be announced like this.',
    remedy:
      'Give it a title of at most 100 characters, and sound or video with whole numbers and a codec string of WebCodecs, such as opus, vp8 or avc1.42e028.',
  },
  BROADCAST_CHUNK: {
    message: 'A picture or a piece of sound cannot be broadcast.',
    remedy: 'Use an announced track, a whole timestamp from 0 on, and 1 byte to 1 MiB of data.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly broadcasts: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const broadcasts = {
  name: 'broadcasts',
  errors: ERRORS,
  actions: {
    /** A device can run only one broadcast in a pool at a time. */
    startBroadcast:
      inPool<(poolId: Id, options: BroadcastOptions) => AsyncActionResult<Broadcast>>(),
    /** Listens to a broadcast. If this device already listens to it, the earlier listener is stopped. */
    listen:
      inPool<
        (poolId: Id, broadcastId: Id, events: ListenerEvents) => AsyncActionResult<ListeningSession>
      >(),
  },
} as const;
