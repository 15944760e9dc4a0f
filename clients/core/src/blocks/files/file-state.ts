// Defines the state of one known file: the pools in which the file was offered, and its transfers.

import type { Peer } from '../../net/mesh/peer.ts';
import type { FileEntry } from '../../view/entries.ts';
import { Bitfield } from './bitfield.ts';
import type { Download } from './download.ts';
import type { FileUse } from './file-use.ts';
import type { SharedFile } from './shared-file.ts';
import { Speed } from './speed.ts';
import { WaitingReads } from './waiting-reads.ts';

export interface FileState {
  /** The file was offered in these pools (ids in hex), whose devices are asked for it. */
  readonly pools: Set<string>;
  /** Maps each source to the audiences that may get the file from this device once that source sends a valid block. */
  readonly audiencesOfSources: WeakMap<Peer, readonly string[]>;
  file: SharedFile;
  download: Download | undefined;
  /** Is set while blocks come from a server, such as the mailbox, instead of from a peer. */
  otherWay: Pick<Download, 'speed' | 'failure'> | undefined;
  /** These devices (ids in hex) have reported that they have the complete file. */
  readonly completeOn: Set<string>;
  /**
   * If the file is complete on this device, maps each connected device (id in hex) to the blocks that it has reported
   * or was sent.
   */
  readonly partlyOn: Map<string, Bitfield>;
  /** While the file is incomplete on this device, lists the connected devices that have the whole file. */
  readonly connectedHolders: Set<Peer>;
  /** These connected devices have too little free space for the file. */
  readonly withoutSpace: Set<Peer>;
  /** Is true if the file would have been downloaded automatically had there been more free space. */
  wasTooLargeForDisk: boolean;
  readonly reads: WaitingReads;
  /** Counts the bytes downloaded since `sinceMs` or, if the file is complete, the bytes uploaded. */
  moved: { readonly sinceMs: number; bytes: number } | undefined;
  readonly sentSpeed: Speed;
  bytesSent: number;
  isSaving: boolean;
  isAnnouncing: boolean;
}

export function createFileState(file: SharedFile, nowMs: number): FileState {
  return {
    pools: new Set(),
    audiencesOfSources: new WeakMap(),
    file,
    download: undefined,
    otherWay: undefined,
    completeOn: new Set(),
    partlyOn: new Map(),
    connectedHolders: new Set(),
    withoutSpace: new Set(),
    wasTooLargeForDisk: false,
    reads: new WaitingReads(),
    moved: undefined,
    sentSpeed: new Speed(nowMs),
    bytesSent: 0,
    isSaving: false,
    isAnnouncing: false,
  };
}

/**
 * Returns the bitfield that tracks a peer's progress in downloading the file. Progress is tracked only for files that
 * are complete on this device, because bitfields for fake offers of huge files would exhaust the memory.
 */
export function partialBlocksOf(peer: Peer, fileState: FileState): Bitfield | undefined {
  const { file, completeOn, partlyOn } = fileState;
  if (!file.complete || completeOn.has(peer.device)) return undefined;
  const part = partlyOn.get(peer.device) ?? new Bitfield(file.blocks);
  partlyOn.set(peer.device, part);
  return part;
}

/**
 * Serves the file to those audiences in which it is still offered. An offer may be deleted while the file's blocks are
 * arriving.
 */
export function serveIfOffered({ file, pools }: FileState, audiences: readonly string[]): void {
  for (const audience of audiences) if (pools.has(audience)) file.servedPools.add(audience);
}

/** Returns whether only this device's lack of free space prevents the download. */
export function lacksSpace({ file, download, otherWay, wasTooLargeForDisk }: FileState): boolean {
  if (file.complete) return false;
  if (file.wanted) return (download?.failure ?? otherWay?.failure) === 'STORE_FULL';
  return wasTooLargeForDisk && !file.use.isDeclined;
}

/** Describes a file's transfer for the view. */
export interface TransferFacts {
  readonly state: 'waiting' | 'receiving' | 'complete' | 'failed';
  /** Is true if a connected device offers missing blocks, but other downloads go first. */
  readonly queued: boolean;
  readonly onRequest: boolean;
  readonly bytesHeld: number;
  /** This is the download speed, or the upload speed once the file is complete. */
  readonly bytesPerSecond: number;
  readonly secondsLeft: number | undefined;
  readonly users: readonly string[];
  readonly bytesThroughServer: number;
  readonly isThroughMember?: true;
  /** These other devices (ids in hex) have the complete file. */
  readonly completeDevices: ReadonlySet<string>;
  /** Maps each connected device that lacks the complete file to the blocks that it has. */
  readonly partlyOn: ReadonlyMap<string, Bitfield>;
  readonly withoutSpace: ReadonlySet<Peer>;
  readonly bytesSent: number;
  readonly failure: Download['failure'];
  readonly offers: Readonly<FileUse['offers']>;
  readonly marks: Pick<
    FileEntry['transfer'],
    'isPaused' | 'isOriginalLost' | 'isOriginal' | 'isKept' | 'peopleOnline' | 'lacksSpace'
  >;
}

export function transferFacts(fileState: FileState): TransferFacts {
  const { file, download, otherWay, completeOn, partlyOn, bytesSent, sentSpeed } = fileState;
  const speeds = file.complete ? [sentSpeed] : [download?.speed, otherWay?.speed];
  const rate = speeds.reduce((sum, speed) => sum + (speed?.bytesPerSecond ?? 0), 0);
  const missing = file.size - file.bytesHeld;
  return {
    state: stateOf(fileState),
    queued: !file.complete && download?.isQueued === true,
    onRequest: !file.complete && !file.wanted,
    bytesHeld: file.bytesHeld,
    bytesPerSecond: Math.round(rate),
    secondsLeft: file.complete || rate === 0 ? undefined : Math.ceil(missing / rate),
    users: [...file.users],
    bytesThroughServer: file.bytesThroughServer,
    ...(file.use.isThroughMember && { isThroughMember: true }),
    completeDevices: completeOn,
    partlyOn,
    withoutSpace: fileState.withoutSpace,
    bytesSent,
    failure: download?.failure ?? otherWay?.failure,
    offers: file.use.offers,
    marks: transferFlagsOf(fileState),
  };
}

function transferFlagsOf(fileState: FileState): TransferFacts['marks'] {
  const { file, connectedHolders } = fileState;
  const { use, complete } = file;
  const peopleOnline = new Set(Array.from(connectedHolders, ({ user }) => user)).size;
  return {
    ...(!complete && !file.wanted && use.isDeclined && file.stored.count > 0 && { isPaused: true }),
    ...(file.isLost && { isOriginalLost: true }),
    ...(complete && use.isInPlace && { isOriginal: true }),
    ...(lacksSpace(fileState) && { lacksSpace: true }),
    ...(use.isKept && { isKept: true }),
    ...(!complete && peopleOnline > 0 && { peopleOnline }),
  };
}

function stateOf({ file, download, otherWay }: FileState): TransferFacts['state'] {
  if (file.complete) return 'complete';
  if ((download?.failure ?? otherWay?.failure) !== undefined) return 'failed';
  return file.wanted && (download?.receiving || otherWay?.speed.active) ? 'receiving' : 'waiting';
}
