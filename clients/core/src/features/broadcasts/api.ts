// Broadcasts as user interfaces and programs see them. The engine passes encoded chunks on, and never decodes them.

import type { ActionResult } from '../../base/result.ts';
import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** A chunk of sound or video, as WebCodecs encodes it. */
export interface MediaChunk {
  readonly track: 'audio' | 'video';
  /** Decoding can begin here. Only read for video, which should have a key frame every two seconds. */
  readonly isKey: boolean;
  /** A whole number from 0 on. Both tracks count from the same moment. */
  readonly timestampUs: number;
  /** At most BROADCAST_CHUNK_BYTES_MAX. */
  readonly data: Uint8Array;
}

/** What a decoder needs to know. At least one track is there. `codec` is a codec string of WebCodecs. */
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

/** Whose devices may pass a broadcast on. With `nobody`, at most three devices can listen. */
export type BroadcastRelays = 'members' | 'owners' | 'nobody';

export interface BroadcastView extends BroadcastTracks {
  readonly id: Id;
  /** May be empty. */
  readonly title: string;
  readonly userId: Id;
  readonly deviceId: Id;
  /** This device is the source. */
  readonly isHere: boolean;
  readonly relays: BroadcastRelays;
  /** The source says that it records. It sends the recording as a file. */
  readonly isRecorded: boolean;
  /** Listeners should keep some seconds in their buffer. Omitted if false. */
  readonly isFilm?: boolean;
  /** The source decides who may listen. */
  readonly isClosed: boolean;
  /** The number of listening devices, as the listeners report it. */
  readonly listeners: number;
}

export interface SourceStatus {
  readonly isEnded: boolean;
  readonly listeners: number;
  /** The listeners whose sound has had gaps in the last seconds. */
  readonly withGaps?: number;
  /** The listeners that have shown only some of the pictures. */
  readonly withFewerPictures?: number;
  /** The devices to which this one sends: at most three. */
  readonly copies: number;
  /** None of the devices to which the source sends keeps up. The source should lower its bit rate. */
  readonly isCongested: boolean;
}

export interface BroadcastOptions extends BroadcastTracks {
  readonly title?: string;
  /** `members` by default. */
  readonly relays?: BroadcastRelays;
  readonly isRecorded?: boolean;
  /** A steady picture and sound matter more than a short delay, so listeners keep a longer buffer. */
  readonly isFilm?: boolean;
  /** Asked for each device that wants to listen. Without it, all members may. */
  admit?(who: { readonly userId: Id; readonly deviceId: Id }): boolean | Promise<boolean>;
  /** Called every second, and at the end. If it rejects, the broadcast ends. */
  onStatus?(status: SourceStatus): unknown;
}

export interface Broadcast {
  readonly id: Id;
  /** Chunks must come in the order of decoding, at the pace at which they are played. */
  push(chunks: readonly MediaChunk[]): Promise<ActionResult>;
  end(): Promise<void>;
}

export interface ListenerStatus {
  /**
   * `seeking`: nothing arrives, and this device looks for one that sends. `refused` and `ended` are final.
   * `asking`: the source has not yet said whether this device may listen.
   */
  readonly state: 'asking' | 'seeking' | 'playing' | 'refused' | 'ended';
  /** An estimate of the time from the source's engine to this one. */
  readonly delayMs: number;
  /** The share of the packets of the last seconds that were lost. */
  readonly lossPercent: number;
  /** The share of the pictures that were left out in that time, because the way is too slow for them. */
  readonly thinnedPercent?: number;
  /** The sum of the round trips on the way. A packet that the network loses is late by a few of them. */
  readonly roundTripMs?: number;
  /** The number of connections from the source to this device. */
  readonly hops: number;
  /** The devices to which this one passes the broadcast on. */
  readonly copies: number;
}

/** How much of each track a listener has really played in the last seconds. Where it does not say, what has arrived counts. */
export interface Played {
  readonly soundPercent?: number;
  readonly picturePercent?: number;
}

export interface ListeningSession {
  stop(): void;
  /** The source learns how many of its listeners play too little. */
  report?(played: Played): void;
}

/** If one of these rejects, listening ends. */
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
    /** The broadcasts that run now. Omitted if there are none. */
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
    /** A device has one broadcast in a pool at a time. */
    startBroadcast: inPool<(poolId: Id, options: BroadcastOptions) => Acted<Broadcast>>(),
    /** Listens to a broadcast. If this device already listens to it, the earlier listener is stopped. */
    listen:
      inPool<(poolId: Id, broadcastId: Id, events: ListenerEvents) => Acted<ListeningSession>>(),
  },
} as const;
