// The limits of imported chats. Each name ends with its unit.

/** The text file of an exported chat may have at most this size. */
export const IMPORTED_TEXT_BYTES_MAX = 50_000_000;
export const IMPORTED_MESSAGES_MAX = 500_000;
/** The photos and other files of an export may have at most this size in total. */
export const IMPORTED_MEDIA_BYTES_MAX = 20_000_000_000;
export const IMPORTED_FILES_MAX = 100_000;
/**
 * The files of an import are split into folders of at most this size, which a pool backup accepts. A larger file gets a
 * folder of its own.
 */
export const IMPORTED_FOLDER_BYTES_MAX = 500_000_000;
/** The file in which a pool keeps an imported chat may have at most this size. */
export const IMPORTED_HISTORY_BYTES_MAX = 120_000_000;
/** A person's name in an imported chat may have at most this length. */
export const IMPORTED_NAME_CHARACTERS_MAX = 100;
