// Exports what only the conversation of an open pool needs, as the entry point `@rockpool/protocol/conversation`.

export {
  ALBUM_FILES_MAX,
  PREVIEW_IMAGE_BYTES_MAX,
  REACTION_BYTES_MAX,
  RULING_LOGS_MAX,
  SEEN_LOGS_MAX,
} from '../limits.ts';
export { ALBUM_ID_BYTES, type Preview, previewSchema } from './kinds/previews.ts';
export { kindPropertiesOf } from './meaning-of.ts';
export { SECOND_KINDS } from './second-bodies.ts';
export {
  decodeWhisperContent,
  decodeWrappedKeyContent,
  encodeWhisperContent,
  WHISPER_KEY_BYTES,
  WHISPER_SLOT_BYTES,
  WHISPER_SLOTS,
  type WhisperContent,
  WRAPPED_KEYS_MAX,
  type WrappedKeyContent,
  whisperContext,
  whisperSlotIndex,
  whisperTag,
} from './whisper.ts';
