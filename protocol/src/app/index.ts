// App passes and rooms (docs/internals/protocol/apps.md).

export {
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
  type AppGrant,
  type AppPass,
  appGrantShape,
  appPassId,
  appPassShape,
  appPassSignInput,
  hashMemberName,
  isAppOrigin,
  isLocalOrigin,
  type MemberName,
  NAME_SALT_BYTES,
  PROGRAM_ORIGIN,
  validateAppPass,
} from './pass.ts';
