// The requests of `rockpool folders`, and their answers.

export const FOLDER_ACTIONS = [
  'list',
  'share',
  'join',
  'status',
  'paths',
  'get',
  'versions',
  'restore',
  'resume',
  'set',
  'leave',
  'page',
] as const;

/** Each action returns the first of its rows. `page` returns the next ones, and none at the end. */
export interface FolderRequest {
  readonly op: 'folders';
  readonly action: (typeof FOLDER_ACTIONS)[number];
  /** As a person has typed it. */
  readonly folder?: string;
  /** In the folder; for `share` and `join` the absolute path of its directory. */
  readonly path?: string;
  readonly pool?: string;
  readonly name?: string;
  /** Members as a person has typed them, beside this person. Omitted: everybody. */
  readonly writers?: readonly string[];
  readonly isReadOnly?: boolean;
  readonly isOnDemand?: boolean;
  readonly binBytes?: number;
  readonly version?: number;
  readonly how?: 'fetch' | 'delete';
  readonly wait?: boolean;
}

export type FolderState =
  | 'offered'
  | 'upToDate'
  | 'alone'
  | 'working'
  | 'incomplete'
  | 'emptied'
  | 'missing'
  | 'noPool'
  | 'failed';

export type FolderRow =
  | {
      readonly event: 'folder';
      readonly id: string;
      readonly name: string;
      readonly pool: { readonly id: string; readonly name: string };
      readonly state: FolderState;
      /** Other devices of the folder that are online. */
      readonly devices: number;
      /** Omitted if all members may write. */
      readonly writers?: readonly { readonly id: string; readonly name: string }[];
      /** This and the following are omitted for a folder that is only offered. */
      readonly path?: string;
      readonly isReadOnly?: boolean;
      readonly isOnDemand?: boolean;
      readonly binBytes?: number;
      readonly failure?: string;
      /** It has changes that only a newer version can read. */
      readonly needsUpdate?: true;
    }
  | ({ readonly event: 'counts' } & FolderCounts)
  | { readonly event: 'problem'; readonly path: string; readonly reason: string }
  | { readonly event: 'conflict'; readonly path: string }
  | {
      readonly event: 'path';
      readonly path: string;
      readonly kind: string;
      readonly size: number;
      readonly isHere: boolean;
    }
  | {
      readonly event: 'version' | 'restored';
      readonly path: string;
      readonly version: number;
      readonly size: number;
    }
  | { readonly event: 'left'; readonly id: string; readonly name: string; readonly path: string };

export interface FolderCounts {
  /** On this device. */
  readonly files: number;
  readonly bytes: number;
  /** Still to be fetched. */
  readonly neededFiles: number;
  readonly neededBytes: number;
  readonly conflicts: number;
  /** Changed on a device that may only read. */
  readonly unshared: number;
}
