// Exports what a CLI command needs to read a view and describe it in words. Commands import this file to start faster,
// because `index.ts` loads the whole engine: 400 modules when run unbundled from a clone.

export { ENGINE_ERRORS } from './base/errors.ts';
export { bytesInWords, countInWords, secondsInWords } from './base/text/words.ts';
export { FOLDER_ENTRIES_MAX } from './blocks/limits.ts';
export { importInWords } from './features/archive/import-in-words.ts';
export { mayLackOwnMessages, unsentIn } from './features/messages/unsent.ts';
export { deliveryStatus } from './pool/delivery/delivery-status.ts';
export { settingInWords } from './view/change-in-words.ts';
export { DEFAULT_RULES } from './view/default-rules.ts';
export { deliveryInWords } from './view/delivery-in-words.ts';
export { deviceInWords, findMemberDevice } from './view/device-in-words.ts';
export { isMentioned } from './view/mentions.ts';
export { nameWithId, sharesNameWith } from './view/shared-names.ts';
