// The requests with which a program is the source of a broadcast. It lasts as long as their connection.

import type { Named } from '../agent/pool-events.ts';

export type BroadcastRequest =
  /** `description` is in base64. */
  | {
      readonly op: 'broadcast';
      readonly pool: string;
      readonly title?: string;
      readonly relays?: 'members' | 'owners' | 'nobody';
      readonly isRecorded?: boolean;
      readonly isClosed: boolean;
      readonly audio?: Track<{ readonly sampleRate: number; readonly channels: number }>;
      readonly video?: Track<{ readonly width: number; readonly height: number }>;
    }
  /** The agent reads the chunk's data as one slice. */
  | {
      readonly op: 'broadcastChunk';
      readonly track: 'audio' | 'video';
      readonly isKey: boolean;
      readonly timestampUs: number;
      readonly bytes: number;
    }
  /** Returns BroadcastNews. */
  | { readonly op: 'broadcastNews' }
  | { readonly op: 'broadcastAdmit'; readonly device: string; readonly isAdmitted: boolean }
  | { readonly op: 'broadcastEnd' };

type Track<Facts> = Facts & { readonly codec: string; readonly description?: string };

export interface BroadcastStatus {
  readonly isEnded: boolean;
  /** Devices. */
  readonly listeners: number;
  /** The devices to which the agent itself sends: at most three. */
  readonly copies: number;
  /** The agent's uplink is too slow. Lower the bit rate. */
  readonly isCongested: boolean;
}

export interface BroadcastNews {
  readonly status: BroadcastStatus;
  /** The devices that have asked to listen since the last news. */
  readonly asking: readonly { readonly device: string; readonly member: Named }[];
}
