// The state of one known file: the pools in which it was offered, and its transfers.

import type { Peer } from '../../net/mesh/peer.ts';
import type { FileEntry } from '../../view/entries.ts';
import { Bitfield } from './bitfield.ts';
import type { Download } from './download.ts';
import type { FileUse } from './file-use.ts';
import type { SharedFile } from './shared-file.ts';
import { Speed } from './speed.ts';
import { WaitingReads } from './waiting-reads.ts';

export interface FileState {
  /** Pools (hex) in which the file was offered; their devices are asked for it. */
  readonly pools: Set<string>;
  /** For each source of the download: the audiences in which its blocks count. */
  readonly audiencesOfSources: WeakMap<Peer, readonly string[]>;
  file: SharedFile;
  download: Download | undefined;
  /** Set while blocks come by another way than from a connected device. */
  otherWay: Pick<Download, 'speed' | 'failure'> | undefined;
  /** Devices (hex) that reported the complete file. */
  readonly completeOn: Set<string>;
  /** If the file is complete here: the blocks that connected devices (hex) reported or were sent. */
  readonly partlyOn: Map<string, Bitfield>;
  /** Unless the file is complete here: the connected devices that have all of it. */
  readonly connectedHolders: Set<Peer>;
  /** The connected devices that have too little free space for it. */
  readonly withoutSpace: Set<Peer>;
  /** The file would have been downloaded automatically if there had been more free space. */
  wasTooLargeForDisk: boolean;
  readonly reads: WaitingReads;
  /** What has been downloaded or, if the file is complete, uploaded, and since when. */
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
 * Blocks that a peer has of a file that is complete here. Not recorded for other files, because false
 * offers of huge files would fill the memory.
 */
export function partialBlocksOf(peer: Peer, fileState: FileState): Bitfield | undefined {
  const { file, completeOn, partlyOn } = fileState;
  if (!file.complete || completeOn.has(peer.device)) return undefined;
  const part = partlyOn.get(peer.device) ?? new Bitfield(file.blocks);
  partlyOn.set(peer.device, part);
  return part;
}

/** Serves the file to those of the audiences in which it is still offered. An offer may be deleted while its blocks come. */
export function serveIfOffered({ file, pools }: FileState, audiences: readonly string[]): void {
  for (const audience of audiences) if (pools.has(audience)) file.servedPools.add(audience);
}

/** Whether only the free space of this device keeps the file from coming. */
export function lacksSpace({ file, download, otherWay, wasTooLargeForDisk }: FileState): boolean {
  if (file.complete) return false;
  if (file.wanted) return (download?.failure ?? otherWay?.failure) === 'STORE_FULL';
  return wasTooLargeForDisk && !file.use.isDeclined;
}

/** The state of a file's transfer, for the view. */
export interface TransferFacts {
  readonly state: 'waiting' | 'receiving' | 'complete' | 'failed';
  /** A connected device offers blocks that are missing here, but other downloads go first. */
  readonly queued: boolean;
  readonly onRequest: boolean;
  readonly bytesHeld: number;
  /** Download speed; upload speed once the file is complete. */
  readonly bytesPerSecond: number;
  readonly secondsLeft: number | undefined;
  readonly users: readonly string[];
  readonly bytesThroughServer: number;
  readonly isThroughMember?: true;
  /** Other devices (hex) with the complete file. */
  readonly completeDevices: ReadonlySet<string>;
  /** Blocks of connected devices without the complete file. */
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
