// Lists the errors that only a client can detect, which are caused by the person, the browser or the disk. This table
// has the errors that the engine or several features report. A feature declares its own errors in its api.ts.

export type ErrorTable = Readonly<
  Record<string, { readonly message: string; readonly remedy: string }>
>;

export const ENGINE_ERRORS = {
  PASSKEY_CANCELLED: {
    message: 'The passkey prompt was closed or timed out.',
    remedy: 'Try again and confirm with your passkey.',
  },
  PASSKEY_UNAVAILABLE: {
    message: 'No passkey could be used here.',
    remedy: 'Use a phone or a security key, or another browser.',
  },
  PASSKEY_OTHER_HOST: {
    message: 'The passkeys belong to the former address, and this browser cannot use them here.',
    remedy:
      'The servers may still be moving to this address. Use the former one, or try later. If this goes on, update the browser or tell whoever runs the servers.',
  },
  PASSKEY_EXISTS: {
    message: 'Your account has a passkey there already.',
    remedy: 'Choose another place: a phone, a security key or another password manager.',
  },
  STORE_FULL: {
    message: 'This device is full.',
    remedy: 'Free some space and try again.',
  },
  STORE_NO_FILES: {
    message: 'This browser cannot store files.',
    remedy: 'Messages still work. For files, use a current Safari, Chrome, Edge or Firefox.',
  },
  DEVICE_FAILED: {
    message: 'An unexpected error occurred on this device.',
    remedy: 'Try again. If it fails again, restart Rockpool on this device.',
  },
  CODE_NOT_LOADED: {
    message: 'A part of Rockpool could not be loaded.',
    remedy: 'Check the network and try again. If it fails again, reload the page.',
  },
  CLIENT_OUTDATED: {
    message: 'This version of Rockpool is too old for your servers.',
    remedy: 'Update it. Unsent messages are kept, and are sent after the update.',
  },
  SERVERS_OUTDATED: {
    message: 'Your servers run an older version of Rockpool than this device.',
    remedy:
      'Ask whoever runs the servers to upgrade them. Unsent messages are kept, and are sent afterwards.',
  },
  SERVERS_BEHIND: {
    message: 'The servers have lost recent changes of an account or pool.',
    remedy:
      'Everything stays on this device. Tell whoever runs the servers: they can bring the changes back from it.',
  },
  ACTION_INPUT: {
    message: 'The action was called with a value that it does not take.',
    remedy: 'Compare the arguments with its documentation.',
  },
  UPDATE_NEEDED: {
    message: 'This comes from a newer version of Rockpool.',
    remedy:
      'Update Rockpool. In a browser, reload the page, or ask whoever runs the servers to update them.',
  },
  FOLDER_TOO_LARGE: {
    message: 'This folder has more than 500,000 entries, or its paths are too long.',
    remedy: 'Send its parts one by one, or an archive of it.',
  },
  FOLDER_DAMAGED: {
    message: 'The list of this folder’s files is damaged or too long.',
    remedy: 'Ask the sender to send the folder again, in parts if it is huge.',
  },
  SIZE_INVALID: {
    message: 'This is not a size.',
    remedy: 'Give a whole number of bytes, 0 or more.',
  },
  NAME_EMPTY: {
    message: 'This name has no visible characters.',
    remedy: 'Write at least one letter.',
  },
  NAME_TOO_LONG: {
    message: 'This name is too long.',
    remedy: 'Shorten it. Emoji and letters of some scripts count as several letters.',
  },
  MESSAGE_UNKNOWN: {
    message: 'This message is not on this device, or was deleted.',
    remedy: 'Choose another message.',
  },
  MESSAGE_IS_WHISPER: {
    message: 'This cannot be done with a whisper, because others could tell whom it is for.',
    remedy: 'Whisper to the same person instead.',
  },
  WHISPER_NO_RECIPIENT: {
    message: 'You can whisper only to another member who is signed in on a device.',
    remedy: 'Whisper to them once they have signed in again, or choose another member.',
  },
  POOL_OWNERS_WRITE: {
    message: 'Only owners write in this pool.',
    remedy: 'React to a message, or whisper to an owner.',
  },
  POOL_SILENCED: {
    message: 'An owner has silenced you in this pool.',
    remedy: 'You can still read, vote, answer events, and whisper to an owner.',
  },
  POOL_OWNERS_ONLY: {
    message: 'Only owners of the pool can do this, and not on a borrowed computer.',
    remedy: 'Ask an owner.',
  },
  POOL_IS_OWN: {
    message: '“My devices” is for you alone.',
    remedy: 'Create a pool to share with other people.',
  },
  DEVICE_BORROWED: {
    message: '“My devices” is not available on a borrowed computer.',
    remedy: 'Use one of your own devices.',
  },
  LINK_DIGITS: {
    message: 'The digits were not the same, so the device was not added.',
    remedy: 'Begin again with a new code. If it happens twice, do not trust this server.',
  },
  LINK_TIMEOUT: {
    message: 'The other device did not answer in time.',
    remedy: 'Begin again with a new code; it is valid for two minutes.',
  },
  LINK_CANCELLED: {
    message: 'Adding the device was cancelled.',
    remedy: 'Begin again with a new code.',
  },
  OFFLINE: {
    message: 'The servers cannot be reached.',
    remedy: 'Check the network and try again; open conversations go on.',
  },
} as const;

/** Each feature adds its table here, so that its codes are known to the type of a result. */
export interface ErrorTables {
  readonly engine: typeof ENGINE_ERRORS;
}

export type ClientErrorCode = {
  [Name in keyof ErrorTables]: keyof ErrorTables[Name];
}[keyof ErrorTables];
