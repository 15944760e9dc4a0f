// Exports what a command needs to read and save files and folders, without the engine. Unlike `for-commands.ts`, this
// module loads the protocol.

export { numberedFileName, safeFileName } from './base/text/safe-file-name.ts';
export { unwrappedEntries } from './base/wrapped-zip.ts';
export { isAutoDownloaded } from './blocks/files/file-settings.ts';
export { openFolder, packFolder } from './blocks/folders/folder-archive.ts';
export { pathInWords, safePaths } from './blocks/folders/safe-paths.ts';
