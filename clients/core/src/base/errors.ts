// Errors that only a client can detect: caused by the person, the browser or the disk. docs/errors.md is
// generated from this table and the protocol's.

export const CLIENT_ERRORS = {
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
      'The move may not be finished: try again later, or use the former address. If it lasts, tell whoever runs the servers, or update this browser.',
  },
  PASSKEY_EXISTS: {
    message: 'Your account has a passkey there already.',
    remedy: 'Choose another place: a phone, a security key or another password manager.',
  },
  PASSKEY_LAST: {
    message: 'Your account has no other passkey.',
    remedy: 'Add another one first.',
  },
  PAPER_KEY_MISTYPED: {
    message: 'This is no paper key.',
    remedy: 'Compare each group with the paper.',
  },
  POOL_ONLY_OWNER: {
    message: 'You are the only owner of this pool.',
    remedy: 'Make another member an owner first.',
  },
  INVITE_ENDED: {
    message: 'This invite link no longer works: it has been used, was withdrawn or has expired.',
    remedy: 'Ask the person who invited you for a new link.',
  },
  INVITE_ELSEWHERE: {
    message: 'This invite belongs to another server than the one at this address.',
    remedy: 'Open the whole link as you got it, or ask for a new one.',
  },
  STORE_FULL: {
    message: 'This device is full.',
    remedy: 'Free some space and try again.',
  },
  DEVICE_FAILED: {
    message: 'An unexpected error occurred on this device.',
    remedy: 'Try again. If it fails again, restart Rockpool on this device.',
  },
  UPDATE_NEEDED: {
    message: 'This comes from a newer version of Rockpool.',
    remedy:
      'Update Rockpool. In a browser, reload the page, or ask whoever runs the servers to update them.',
  },
  BOARD_UPDATE: {
    message: 'This change of the whiteboard is empty or too large.',
    remedy: 'Change fewer shapes at once.',
  },
  BOARD_DAILY_LIMIT: {
    message: 'This device has added as much to the whiteboard today as it may.',
    remedy: 'Go on tomorrow, or send pictures as files.',
  },
  BROADCAST_RUNNING: {
    message: 'This device already broadcasts in this pool.',
    remedy: 'End that broadcast first.',
  },
  BROADCAST_ENDED: {
    message: 'The broadcast has ended.',
    remedy: 'Wait for a new one, or start one.',
  },
  BROADCAST_INVALID: {
    message: 'The broadcast cannot be announced like this.',
    remedy:
      'Give it a title of at most 100 characters, and sound or video with a codec and whole numbers.',
  },
  BROADCAST_CHUNK: {
    message: 'A picture or a piece of sound cannot be broadcast.',
    remedy: 'Use an announced track, a whole timestamp from 0 on, and 1 byte to 1 MiB of data.',
  },
  CALL_FULL: {
    message: 'The call is full: six devices are in it.',
    remedy: 'Wait until somebody leaves. A broadcast reaches any number of people.',
  },
  FILE_CHANGED: {
    message: 'The file was changed or deleted while it was read.',
    remedy: 'Wait until the file is written completely, then choose it again.',
  },
  FILE_ORIGINAL_LOST: {
    message: 'The original of this file was moved, changed or deleted.',
    remedy: 'Send it again, or download it from a device that has it.',
  },
  FILE_UNSENT: {
    message: 'Nobody else has this file yet.',
    remedy: 'Wait until it is delivered, or delete it for everybody.',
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
  FILE_LINK_LIFE: {
    message: 'A link can be valid for 30 days at most.',
    remedy: 'Choose a shorter time.',
  },
  FILE_LINKS_TOO_MANY: {
    message: 'This device has 100 links to files already.',
    remedy: 'Revoke one that is not needed any more.',
  },
  FILE_LINK_UNKNOWN: {
    message: 'This device has no such link.',
    remedy: 'It may have ended already. Look at the list of links.',
  },
  FILE_LINK_BROKEN: {
    message: 'This link is incomplete.',
    remedy: 'Copy the whole link, or ask for it again.',
  },
  FILE_LINK_SILENT: {
    message: 'The sender’s device is offline, or the link has ended.',
    remedy: 'Ask the sender to open Rockpool, or to make a new link.',
  },
  FILE_LINK_GONE: {
    message: 'The sender’s device has this file no more.',
    remedy: 'Ask the sender for a new link.',
  },
  FILE_LINK_BUSY: {
    message: 'Somebody else is downloading from the sender’s device.',
    remedy: 'Try again later. If the link was for one download, ask for a new one.',
  },
  FILE_LINK_NO_PATH: {
    message: 'The sender’s device answered, but no connection to it could be made.',
    remedy: 'Try another network, such as mobile data.',
  },
  NAME_EMPTY: {
    message: 'This name has no visible characters.',
    remedy: 'Write at least one letter.',
  },
  NAME_TOO_LONG: {
    message: 'This name is too long.',
    remedy: 'Shorten it. Emoji and letters of some scripts count as several letters.',
  },
  PICTURE_REFUSED: {
    message: 'This picture cannot be used.',
    remedy: 'Choose a JPEG of at most 16 KiB.',
  },
  MESSAGE_UNKNOWN: {
    message: 'This message is not on this device, or was deleted.',
    remedy: 'Choose another message.',
  },
  MESSAGE_NOT_OWN: {
    message: 'You can change only the texts that you wrote.',
    remedy: 'Reply to the message instead.',
  },
  MESSAGE_EMPTY: {
    message: 'The new text is empty.',
    remedy: 'Write something, or delete the message.',
  },
  MESSAGE_IS_WHISPER: {
    message: 'This cannot be done with a whisper, because others could tell whom it is for.',
    remedy: 'Whisper to the same person instead.',
  },
  WHISPER_NO_RECIPIENT: {
    message: 'This person is not another member of the pool, or is not signed in on any device.',
    remedy: 'Whisper to them once they have signed in again, or choose another member.',
  },
  REACTION_NO_EMOJI: {
    message: 'A reaction is one emoji.',
    remedy: 'Choose one, such as 👍.',
  },
  REACTION_TOO_MANY: {
    message: 'You have ten reactions at this message.',
    remedy: 'Remove one first.',
  },
  POOL_OWNERS_WRITE: {
    message: 'Only owners write in this pool.',
    remedy: 'React to a message, or whisper to an owner.',
  },
  POOL_OWNERS_ONLY: {
    message: 'Only owners of the pool can do this, and not on a borrowed computer.',
    remedy: 'Ask an owner.',
  },
  RULE_REFUSED: {
    message: 'This setting has no such value.',
    remedy: 'Choose 1 to 10 owners, or 0 to 3650 days.',
  },
  POOL_IS_OWN: {
    message: '“My devices” is for you alone.',
    remedy: 'Create a pool to share with other people.',
  },
  DEVICE_BORROWED: {
    message: '“My devices” is not available on a borrowed computer.',
    remedy: 'Use one of your own devices.',
  },
  ANCHOR_ABSENT: {
    message: 'The always-on device of the server has not joined the pool.',
    remedy: 'The pool works without it. Ask whoever runs the server.',
  },
  DISK_LIMIT: {
    message: 'The file does not fit into the disk limit of this device.',
    remedy: 'Free some space, or start the agent with a higher --disk-limit.',
  },
  IMPORT_NOTHING: {
    message: 'There is no export of Rockpool here.',
    remedy: 'Choose the ZIP file or the folder as it was exported, with everything in it.',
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
  NEARBY_CODE_UNKNOWN: {
    message: 'Nobody waits under this code.',
    remedy: 'Check the digits. A code works once, for two minutes.',
  },
  NEARBY_SAID_NO: {
    message: 'One of you has said no, so nothing was handed over.',
    remedy:
      'If the check numbers differed, somebody else has used the code. Begin again with a new one.',
  },
  NEARBY_LEFT: {
    message: 'The other side has left before it was handed over.',
    remedy: 'Begin again with a new code.',
  },
  NEARBY_TIME_OVER: {
    message: 'Two minutes have passed without an answer.',
    remedy: 'Begin again with a new code.',
  },
  NEARBY_RUNNING: {
    message: 'This device is already handing something over, or adding a device.',
    remedy: 'Finish that first; it may be in another tab.',
  },
  NEARBY_TEXT_SIZE: {
    message: 'This text is empty or too long to hand over.',
    remedy: 'Hand a long text over as a file.',
  },
  OFFLINE: {
    message: 'The servers cannot be reached.',
    remedy: 'Check the network and try again; open conversations go on.',
  },
} as const;

export type ClientErrorCode = keyof typeof CLIENT_ERRORS;
