// The library's calls for broadcasts.

import type { Named } from '../../agent/pool-events.ts';
import type { Choice } from '../../library/api.ts';

/** At least one track is needed. Both are described as for the decoders of WebCodecs; `opus` and `vp8` play everywhere. */
export interface BroadcastOptions {
  readonly title?: string | undefined;
  readonly audio?: Track & { readonly sampleRate: number; readonly channels: number };
  readonly video?: Track & { readonly width: number; readonly height: number };
  /** Whose devices may pass it on. Default: `members`. */
  readonly relays?: 'members' | 'owners' | 'nobody' | undefined;
  /** Tells listeners that the program records. */
  readonly isRecorded?: boolean | undefined;
  /** Listeners buffer some seconds, which bears a worse network. Leave it off where people answer what they hear. */
  readonly isFilm?: boolean | undefined;
  /** Called for each device that wants to listen. Only `true` admits it. Without this function, all members may listen. */
  readonly admit?: ((member: Named) => boolean | Promise<boolean>) | undefined;
}

export interface Track {
  readonly codec: string;
  readonly description?: Uint8Array | undefined;
}

export interface MediaChunk {
  readonly track: 'audio' | 'video';
  /** For video. New listeners begin at a key frame, so send one every two seconds. */
  readonly isKey?: boolean | undefined;
  /** When it is played: a whole number from 0 on. Both tracks count from the same moment. */
  readonly timestampUs: number;
  /** One encoded frame, of at most 1 MiB. */
  readonly data: Uint8Array;
}

export interface Broadcast {
  /** Send chunks in the order of decoding, at the pace at which they are played. */
  push(chunk: MediaChunk): Promise<void>;
  /** The status is at most a second old. */
  status(): BroadcastStatus;
  end(): Promise<void>;
}

export interface BroadcastStatus {
  readonly isEnded: boolean;
  /** The number of devices that listen. */
  readonly listeners: number;
  /** The devices to which the agent itself sends: at most three. */
  readonly copies: number;
  /** The agent's uplink is too slow. Lower the bit rate. */
  readonly isCongested: boolean;
}

declare module '../../library/api.ts' {
  interface Agent {
    /** Makes the agent the source of a broadcast, until `end`, `close` or the end of this program. */
    broadcast(pool: Choice, options: BroadcastOptions): Promise<Broadcast>;
  }
}
