// Exports the protocol of app passes and rooms (docs/internals/protocol/apps.md).

export {
  APP_ORIGIN_PATH,
  APP_REQUEST_PREFIX,
  type AppRequest,
  appAnswerAddress,
  decodeAppAnswer,
  decodeAppRequest,
  decodeProgramPass,
  encodeAppRequest,
  encodeProgramPass,
  type ProgramPass,
} from './approval.ts';
export {
  APP_ERRORS,
  type AppErrorCode,
  type AppRefusal,
  type AppResult,
  refuseApp,
} from './errors.ts';
export {
  APP_FRAME_BYTES_MAX,
  APP_SOCKET_PATH,
  APP_WIRE_VERSION,
  type AppFrame,
  type AppNodeFrame,
  type AppQuery,
  type AppUpdate,
  appFrameSchema,
  appNodeFrameSchema,
  appSocketSignInput,
  cardCheck,
  cardSignInput,
  KNOWN_PEERS_MAX,
  type PeerCard,
  peerCardSchema,
  peerIdOf,
  type RoomSignal,
  roomHash,
  roomSignalSchema,
  STORED_CHAINS_MAX,
  UPDATE_BYTES,
} from './frames.ts';
export { isAppOrigin, isLocalOrigin } from './origin.ts';
export {
  type AppGrant,
  type AppPass,
  appGrantSchema,
  appPassId,
  appPassSchema,
  appPassSignInput,
  hashMemberName,
  type MemberName,
  NAME_SALT_BYTES,
  PROGRAM_ORIGIN,
  passCheck,
  validateAppPass,
} from './pass.ts';
