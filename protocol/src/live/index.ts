// Exports the formats of a pool's live features: announcements, whiteboards, broadcasts, calls, shared folders and
// hand-overs.

export { FOLDER_WRITERS_MAX } from '../records/kinds/folders.ts';
export { announcementSignInput, type LiveAnnouncement } from './announcement.ts';
export { type BoardFrame, readBoardFrame } from './board-frames.ts';
export {
  type AnnouncedBroadcast,
  BROADCAST_DEPTH_MAX,
  type BroadcastFrame,
  CHUNK_FLAGS,
  LISTENERS_MAX,
  type Packet,
  PIECES_PER_PACKET_MAX,
  type Piece,
  type Place,
  packetSignInput,
  readBroadcast,
  readBroadcastFrame,
  readPacket,
  ticketSignInput,
} from './broadcast-frames.ts';
export { type AnnouncedCaller, type CallFrame, readCaller, readCallFrame } from './call-frames.ts';
export {
  encodeFolderChanges,
  FOLDER_BATCH_BYTES_MAX,
  FOLDER_BATCH_CHANGES_MAX,
  FOLDER_FILE_BYTES_MAX,
  FOLDER_OWN_NAME,
  FOLDER_VECTOR_ENTRIES_MAX,
  type FolderChange,
  type FolderContent,
  folderBatchSignInput,
  isFolderPath,
  readFolderBatch,
  readFolderChanges,
  type VersionVector,
} from './folder-changes.ts';
export {
  FOLDER_CHUNK,
  FOLDER_IDS_PER_FRAME_MAX,
  FOLDER_PIECE_HEADER_BYTES,
  FOLDER_PIECES_MARK,
  FOLDERS_PER_POOL_MAX,
  type FolderDefinition,
  type FolderFrame,
  type FolderPiece,
  folderIdOf,
  readAnnouncedFolders,
  readFolderFrame,
  readFolderPieces,
  readKnownFolders,
  writeFolderPiece,
} from './folder-frames.ts';
export {
  decodeHandedContent,
  decodeHandOverStep,
  type HandedContent,
  type HandOverStep,
  handedHash,
  handOverCheck,
  handOverCommit,
} from './hand-over.ts';
