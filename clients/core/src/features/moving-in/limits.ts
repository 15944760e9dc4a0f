// The limits of this feature. Each name ends with its unit.

/** The text of an exported chat. */
export const IMPORTED_TEXT_BYTES_MAX = 50_000_000;
export const IMPORTED_MESSAGES_MAX = 500_000;
/** The photos and other files of an export together. */
export const IMPORTED_MEDIA_BYTES_MAX = 20_000_000_000;
export const IMPORTED_FILES_MAX = 100_000;
/** The files of an import are split into folders of this size, which a backup takes. A larger file has a folder of its own. */
export const IMPORTED_FOLDER_BYTES_MAX = 500_000_000;
/** The file in which a pool keeps an imported chat. */
export const IMPORTED_HISTORY_BYTES_MAX = 120_000_000;
/** The name of a person in an imported chat. */
export const IMPORTED_NAME_CHARACTERS_MAX = 100;
