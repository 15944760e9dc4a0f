// Importing a WhatsApp chat. The engine knows nothing of it, because an import consists of ordinary files. The clients load this
// on use. docs/using/moving-in.md says how people see it.

export { type ImportedHistory, type ImportedMessage, readHistory } from './history-file.ts';
export { checkPool, importChat, type PreparedImport, prepareImport } from './import-chat.ts';
export { IMPORTED_NAME_CHARACTERS_MAX } from './limits.ts';
export { type ChatExport, ImportRefused, previewOf, readExport, titleOf } from './read-export.ts';
export type { DateOrder } from './stamp.ts';
