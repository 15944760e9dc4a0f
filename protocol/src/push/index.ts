// Exports the Web Push formats as the entry point `@rockpool/protocol/push`.

export {
  JOIN_HOLD_MAX_MS,
  NOTIFY_ALL_MEMBERS_MAX,
  NOTIFY_REQUEST_BYTES_MAX,
  PUSH_HOLD_MAX_MS,
  PUSH_IGNORED_MAX,
  PUSH_PAYLOAD_BYTES,
  PUSH_TEXT_BYTES_MAX,
  PUSHES_PER_REQUEST_MAX,
} from '../limits.ts';
export { notifyLevelSchema } from '../records/kinds/notifications.ts';
export {
  decodePushPart,
  encodePushPart,
  IGNORED_ID_BYTES,
  type PushAddress,
  type PushRules,
  pushAddressSchema,
  pushEncryptionInfo,
  pushRulesSchema,
} from './encrypted.ts';
export {
  type ForwardRequest,
  forwardRequestSchema,
  NOTIFY_PATH,
  type NotifyRequest,
  notifyAnswerSchema,
  notifyKeysSchema,
  notifyRequestSchema,
  notifySignInput,
  type Push,
} from './notify.ts';
export type { PushPayload } from './payload.ts';
export {
  defaultNotifyLevel,
  isQuiet,
  isWanted,
  type NotifyLevel,
  type QuietHours,
  quietHoursSchema,
} from './wishes.ts';
export {
  decodePush,
  encodePush,
  encodePushWithRecords,
  type PushedCall,
  type PushSubject,
} from './with-records.ts';
