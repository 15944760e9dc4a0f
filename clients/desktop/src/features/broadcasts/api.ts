// Declares the library's calls for broadcasts.

import type { Named } from '../../agent/pool-events.ts';
import type { Choice } from '../../library/api.ts';

/**
 * A broadcast needs at least one track, `audio` or `video`. Describe each track as you would for a WebCodecs decoder.
 * The codecs `opus` and `vp8` play everywhere.
 */
export interface BroadcastOptions {
  readonly title?: string | undefined;
  readonly audio?: Track & { readonly sampleRate: number; readonly channels: number };
  readonly video?: Track & { readonly width: number; readonly height: number };
  /** Whose devices may relay the broadcast to other listeners. The default is `members`. */
  readonly relays?: 'members' | 'owners' | 'nobody' | undefined;
  /** Tells listeners that your program records the broadcast. */
  readonly isRecorded?: boolean | undefined;
  /**
   * Makes listeners buffer several seconds, so that playback copes with a worse network. Leave this off if people
   * respond to what they hear.
   */
  readonly isFilm?: boolean | undefined;
  /**
   * Is called for each device that wants to listen. The device is admitted only if the function returns `true`. Without
   * this function, all members may listen.
   */
  readonly admit?: ((member: Named) => boolean | Promise<boolean>) | undefined;
}

export interface Track {
  readonly codec: string;
  readonly description?: Uint8Array | undefined;
}

export interface MediaChunk {
  readonly track: 'audio' | 'video';
  /** Marks a video key frame. New listeners begin at a key frame, so send one every two seconds. */
  readonly isKey?: boolean | undefined;
  /** The time at which the chunk is played, in whole microseconds from 0 upwards. Both tracks count from the same moment. */
  readonly timestampUs: number;
  /** One encoded frame, of at most 1 MiB. */
  readonly data: Uint8Array;
}

export interface Broadcast {
  /** Sends one chunk. Push chunks in decoding order, at the pace at which they are played. */
  push(chunk: MediaChunk): Promise<void>;
  /** The status is at most a second old. */
  status(): BroadcastStatus;
  end(): Promise<void>;
}

export interface BroadcastStatus {
  readonly isEnded: boolean;
  /** The number of devices that are listening. */
  readonly listeners: number;
  /** The number of devices to which the agent itself sends the broadcast, at most three. */
  readonly copies: number;
  /** True if the agent's uplink is too slow. Lower the bit rate in that case. */
  readonly isCongested: boolean;
}

declare module '../../library/api.ts' {
  interface Agent {
    /**
     * Starts a broadcast with the agent as its source. The broadcast lasts until you call `end` or `close`, or your
     * program exits.
     */
    broadcast(pool: Choice, options: BroadcastOptions): Promise<Broadcast>;
  }
}
