// `@rockpool/protocol/conversation`: what only the conversation of an open pool needs.

export { REACTION_BYTES_MAX, SEEN_LOGS_MAX } from '../limits.ts';
export {
  decodeWhisperContent,
  encodeWhisperContent,
  WHISPER_KEY_BYTES,
  WHISPER_SLOT_BYTES,
  WHISPER_SLOTS,
  type WhisperContent,
  whisperContext,
  whisperSlot,
} from './whisper.ts';
