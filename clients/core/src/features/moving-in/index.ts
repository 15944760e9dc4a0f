// Exports what a client needs to import a WhatsApp chat; the clients load this module on demand. The engine is not
// involved, because an import consists of ordinary files. docs/using/moving-in.md describes the feature for users.

export { type ImportedHistory, type ImportedMessage, readHistory } from './history-file.ts';
export { checkPool, importChat, type PreparedImport, prepareImport } from './import-chat.ts';
export { IMPORTED_NAME_CHARACTERS_MAX } from './limits.ts';
export { type ChatExport, ImportRefused, previewOf, readExport, titleOf } from './read-export.ts';
export type { DateOrder } from './stamp.ts';
