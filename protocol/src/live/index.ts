// The formats of what happens live in a pool.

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
