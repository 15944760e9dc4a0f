// Lists the errors of the agent and of the commands that use the agent, each with the user's next step.
// docs/reference/errors.md is generated from this table.

interface AgentErrorEntry {
  readonly message: string;
  readonly remedy: string;
}

const entry = (message: string, remedy: string): AgentErrorEntry => ({ message, remedy });

const LINK_AGAIN =
  'Link this device again, with an empty data directory. It then gets its pools from other devices.';

export const AGENT_ERRORS = {
  AGENT_RUNNING: entry(
    'An agent is running on this data directory.',
    'Use that agent, or stop it. `rockpool open --quit` stops one that runs in the background.',
  ),
  AGENT_DIRECTORY_UNUSABLE: entry(
    'The data directory cannot be used.',
    'Name a directory on a local disk that belongs to you alone.',
  ),
  AGENT_STORE_DAMAGED: entry(
    'The store lost or changed data. The agent stops.',
    `Check the disk. ${LINK_AGAIN}`,
  ),
  AGENT_STORE_VERSION: entry(
    'Another version of Rockpool wrote the data.',
    'Update Rockpool, or start that version. The data is unchanged.',
  ),
  AGENT_STORE_SHORTAGE: entry(
    'Too many files are open, or memory is short. The data is intact.',
    'Close other programs or raise the limit of open files (ulimit -n), then start the agent again.',
  ),
  AGENT_STORE_OPEN_FAILED: entry(
    'The store cannot be opened.',
    'Check that the data directory belongs to you and that the disk works.',
  ),
  AGENT_STORE_WRITE_FAILED: entry(
    'A write to the store failed. The agent stops.',
    'Check whether the disk is full or broken, then start the agent again.',
  ),
  AGENT_DISK_FULL: entry(
    'The disk of the data directory is full.',
    'Free some space and try again.',
  ),
  AGENT_KEYRING_LOCKED: entry(
    'The keyring is locked or refuses the agent.',
    'Unlock the keyring, then start the agent again.',
  ),
  AGENT_KEYRING_UNAVAILABLE: entry(
    "The keyring with this device's key cannot be reached.",
    'Start the agent in the login session in which the keyring runs.',
  ),
  AGENT_KEYRING_EMPTY: entry(
    "The keyring no longer holds this device's key.",
    `Restore the entry from a backup of the keyring. If there is no backup, start anew. ${LINK_AGAIN}`,
  ),
  AGENT_PASSPHRASE_NEEDED: entry(
    "This device's keys need a passphrase, and none was given.",
    'Start the agent on a terminal, or name a file with the passphrase in ROCKPOOL_PASSPHRASE_FILE.',
  ),
  AGENT_PASSPHRASE_UNFIT: entry(
    'The passphrase is too short or too long.',
    'Choose 12 to 256 characters, for example several words.',
  ),
  AGENT_PASSPHRASE_WRONG: entry(
    'The passphrase is wrong.',
    'Try again; mind the keyboard layout and capitals.',
  ),
  AGENT_KEY_FILE_DAMAGED: entry(
    'The file master-key cannot be read.',
    `Restore the file from a backup. If there is no backup, start anew. ${LINK_AGAIN}`,
  ),
  AGENT_KEYS_DAMAGED: entry(
    "The master key does not decrypt this device's keys.",
    `Restore the whole directory; parts of two directories do not fit together. If there is no backup, start anew. ${LINK_AGAIN}`,
  ),

  AGENT_NOT_RUNNING: entry(
    'No agent is running on this data directory.',
    'Run `rockpool agent` in another terminal, or name the directory of the agent with --data.',
  ),
  AGENT_NOT_LINKED: entry(
    'This device belongs to no account yet.',
    'Follow the instructions that `rockpool agent` shows in its terminal, then try again.',
  ),
  AGENT_EXPIRED: entry(
    "This device's keys expired before it could renew them, so it was signed out.",
    'Run `rockpool agent` in a terminal and add this device to your account again. Its messages and files stay.',
  ),
  AGENT_REMOVED: entry(
    'This device was removed from your account, or the servers no longer know the account.',
    'Run `rockpool agent --sign-out` to delete its data. After that, `rockpool agent` can add it again.',
  ),
  AGENT_STOPPED: entry(
    'The agent ended while this command was waiting.',
    'Start `rockpool agent` and repeat the command; transfers continue where they stopped.',
  ),
  AGENT_VERSION: entry(
    'The agent and this command have different versions.',
    'Restart the agent from this installation.',
  ),
  AGENT_BUSY: entry(
    'Too many commands use the agent.',
    'Wait until some of these commands have ended.',
  ),
  AGENT_SOCKET: entry(
    'The agent could not open the socket in its data directory.',
    'Choose a directory on a local disk with a path of at most 90 characters.',
  ),
  AGENT_FAILED: entry(
    'Something went wrong in the agent.',
    'Try again. If it happens again, restart the agent and report what you did.',
  ),
  AGENT_SERVER_MISSING: entry(
    'The first start needs the address of the server.',
    'Give the address that people open: rockpool agent --server https://pool.example.org.',
  ),
  AGENT_SERVER_OTHER: entry(
    'This data directory belongs to a device of another server.',
    'Leave out --server, or name another directory: --data DIR.',
  ),
  AGENT_SETTINGS: entry(
    'The settings in the data directory cannot be read.',
    'Restore the file or make it readable. Without the file, link a new device in an empty directory.',
  ),
  AGENT_LINK_UNUSED: entry(
    'None of the codes was used.',
    'Run `rockpool agent` again when another of your devices is at hand.',
  ),
  AGENT_LINK_UNANSWERED: entry(
    'Nobody said whether the digits are the same.',
    'Run `rockpool agent` in a terminal and answer there. With --json, the program that starts it must answer.',
  ),
  DEVICE_NEEDS_TERMINAL: entry(
    'A person must compare six digits to add a device, and there is no terminal to ask in.',
    'Run the command in a terminal, over SSH with `ssh -t`.',
  ),
  AGENT_ADMIN_NEEDS_TERMINAL: entry(
    'The first account is made only in a terminal, so that no log keeps its paper key.',
    'Run the command in a terminal, without --json and without redirecting it. The link is still unused.',
  ),
  POOL_UNKNOWN: entry(
    'You are not in a pool with this name.',
    '`rockpool pools` lists your pools.',
  ),
  POOL_AMBIGUOUS: entry(
    'Several pools match.',
    'Give the beginning of the id from `rockpool pools`. `rockpool pools chat POOL PERSON` prints that of a chat.',
  ),
  LINK_ELSEWHERE: entry(
    'This link belongs to another server.',
    'Open it in a browser, or add your account on that server to this machine: rockpool agent --server URL.',
  ),
  CHOICE_UNKNOWN: entry(
    'Nothing has this name or id.',
    'Choose one from the list that the command prints without a choice.',
  ),
  CHOICE_AMBIGUOUS: entry('Several match.', 'Give more of the name, or the beginning of the id.'),
  ENTRY_UNKNOWN: entry('The agent no longer has this file.', 'Run the command again.'),
  MESSAGE_UNKNOWN: entry(
    'No message on this device has this id.',
    '`rockpool messages` prints the id at the beginning of each line.',
  ),
  MESSAGE_AMBIGUOUS: entry(
    'Several messages have this short id.',
    'Give the whole id, which is `entry` in `rockpool messages --json`.',
  ),
  MESSAGE_RETRACTED: entry('This message was deleted.', 'Choose another message.'),
  MESSAGE_NOT_A_FILE: entry('This message is a text.', 'Choose a message that offers a file.'),
  EVENTS_LOST: entry(
    'The events were read too slowly, and some are lost.',
    'Follow again, with the id of the last message as --since. With --resume, run the same command again.',
  ),
  ARGUMENT_WRONG: entry(
    'An argument is missing, too large, or of the wrong kind.',
    'Compare it with the --help of the command, or with docs/programming/programs.md.',
  ),
  CLOSED: entry('The program has called close().', 'Call connect() again.'),
  TEXT_EMPTY: entry('There is no text.', 'Give a text, or `-` to read it from standard input.'),
  TEXT_ENCODING: entry(
    'The text is not in UTF-8, Windows-1252 or UTF-16 with a byte order mark, or it mixes encodings.',
    'Save it as UTF-8.',
  ),
  TEXT_TOO_LONG: entry('The text is longer than 32 KiB.', 'Send the text as a file.'),
  COPY_EMPTY: entry(
    'Standard input is empty, so the earlier copy stays.',
    'Pipe a text into `rockpool copy`.',
  ),
  COPY_NOT_UTF8: entry(
    'The input is not text in UTF-8, so it cannot be copied exactly.',
    'Send it as a file: `rockpool send - --name NAME --to me`.',
  ),
  PASTE_EMPTY: entry('This device has no copy.', 'Run `rockpool copy` on one of your devices.'),
  PASTE_BEHIND: entry(
    'This device has no copy so far, but it has not caught up with your other devices.',
    'Try again in a moment. `rockpool status --agent` says whether it is connected.',
  ),
  BROADCAST_UNREADABLE: entry(
    'The file or stream cannot be read.',
    'Use MP4, Matroska, WebM, MPEG-TS, Ogg, MP3 or FLAC. `ffmpeg -i FILE -c copy -f matroska -` makes a stream of most others.',
  ),
  BROADCAST_CODEC: entry(
    'Browsers would not play this.',
    'Convert it while it plays: `ffmpeg -i FILE -c:v libx264 -b:v 1500k -g 50 -c:a libopus -ac 2 -f matroska - | rockpool broadcast - --to POOL`.',
  ),
  SEND_UNREADABLE: entry('A file cannot be read.', 'Name files and folders that you may read.'),
  SEND_CHANGED: entry(
    'A file changed while it was read.',
    'Send the file again once it is complete.',
  ),
  SEND_ORIGINAL_LOST: entry(
    'An original was lost before anybody had it.',
    'Send it again, with --copy if it cannot stay as it is.',
  ),
  CANNOT_ASK: entry(
    'The command has a question, but no terminal to ask it.',
    'To answer yes, run it again with --yes.',
  ),
  LEAVING_DECLINED: entry(
    'You have not left the pool.',
    'Let the agent run until another member is online, and save the files that you need.',
  ),
  SIGN_OUT_DECLINED: entry(
    'This device is not signed out.',
    'Start the agent; `rockpool files cache --last-copies` lists the files to save.',
  ),
  FILE_UNKNOWN: entry(
    'No file has this id or name.',
    '`rockpool files` lists the files with their ids.',
  ),
  FILE_AMBIGUOUS: entry('Several files match.', 'Give the id of one of them.'),
  FILE_UNAVAILABLE: entry(
    'No device that is online sends this file.',
    'Try again later. After `rockpool files get ID` the agent downloads it as soon as it can.',
  ),
  FILE_NOT_SAVED: entry(
    'This file was not saved on this device, or is no longer there.',
    'Save it with `rockpool files save ID`.',
  ),
  FILE_MANAGER_MISSING: entry('No file manager could be started.', 'Open the folder yourself.'),
  FOLDER_PATH_UNKNOWN: entry(
    'The folder has no such file.',
    '`rockpool files list ID` prints the paths in a folder.',
  ),
  SHARED_FOLDER_JOINED: entry(
    'This device has the folder already.',
    'To keep it elsewhere, run `rockpool folders move FOLDER DIR`.',
  ),
  SHARED_FOLDER_OVERLAPS: entry(
    "The directory is, contains or is in a shared folder or the agent's data.",
    'Name another directory.',
  ),
  SHARED_FOLDER_NO_DIRECTORY: entry(
    'There is no directory at this path.',
    'Check the path, or create the directory first. To share a single file, use `rockpool send`.',
  ),
  SHARED_FOLDER_NEWER: entry(
    'The shared folder has changes that this version cannot read.',
    'Update Rockpool on this device.',
  ),
  SHARED_FOLDER_UNUSABLE: entry(
    'The shared folder cannot do that now.',
    '`rockpool folders status` says more.',
  ),
  SHARED_FOLDER_INVALID: entry(
    'The shared folder cannot have this name or so many writers.',
    'With --name, give one line of at most 100 bytes; name at most 31 writers.',
  ),
  SHARED_FOLDER_NOT_EMPTY: entry(
    'The directory has files, and joining would share them.',
    'Join with an empty directory, or agree to that.',
  ),
  SHARED_FOLDER_NOT_MOVED: entry(
    'The shared folder cannot be moved there.',
    'Name a new directory on the same disk. Or move the directory yourself, with its .rockpool, and run this command again.',
  ),
  SHARED_FOLDER_PAUSED: entry(
    'The shared folder is paused.',
    'Run `rockpool folders resume FOLDER`.',
  ),
  SHARED_FOLDER_READ_ONLY: entry(
    'This device may only read the shared folder.',
    'Run the command on a device that may write.',
  ),
  SHARED_FOLDER_ONLY_HERE: entry(
    'Something in the shared folder cannot get to another device.',
    '`rockpool folders status FOLDER` says why. Mend it, copy it yourself, or name it in .rockpool/ignore.',
  ),
  SHARED_FOLDER_NO_KEEPER: entry(
    'No connected device has confirmed that it keeps all files of the shared folder.',
    'Nothing was deleted. Start a device that fetches everything, and wait with `rockpool folders wait FOLDER`.',
  ),
  SHARED_FOLDER_NOBODY_ON: entry(
    'The directory has files, and no computer with the shared folder is on to compare them.',
    'Join with an empty directory, or when one of those computers is on.',
  ),
  SHARED_FOLDER_NO_HISTORY: entry(
    'The history of the shared folder does not reach back so far.',
    'Name a later time, or start a device that has had the folder for longer.',
  ),
  SHARED_FOLDERS_TOO_MANY: entry(
    'This device has too many shared folders in the pool, or has asked for too many single paths.',
    'Leave a folder, or get a whole directory.',
  ),
  SHARED_PATH_UNKNOWN: entry(
    'The shared folder or its bin has no such path.',
    'See `rockpool folders list FOLDER` and `rockpool folders changes FOLDER`.',
  ),
  SHARED_PATH_UNAVAILABLE: entry(
    'No connected device has the earlier version of a file.',
    'Start the devices that may have it in their bins, and run the command again.',
  ),
  SHARED_PATH_FAILED: entry(
    'A file of the shared folder cannot be written.',
    '`rockpool folders status FOLDER` says why. The agent keeps trying.',
  ),
  SAVE_FULL: entry(
    'The disk is full.',
    'Free some space and receive again; the agent still has the file.',
  ),
  SAVE_FAILED: entry(
    'The file could not be saved.',
    'Choose a directory that you may write to; the agent still has the file.',
  ),
  IMPORT_UNREADABLE: entry(
    'The export cannot be read.',
    'Name the directory that was exported, and check that you may read it.',
  ),
  IMPORT_NO_CHAT: entry(
    'This file is no WhatsApp export.',
    'Name the ZIP or text file that "Export chat" has made.',
  ),
  IMPORT_DAMAGED: entry('This export is damaged or incomplete.', 'Export the chat again.'),
  IMPORT_TOO_LARGE: entry(
    'This export is too large.',
    'Export the chat without media, or split its text file.',
  ),
  IMPORT_TIME_LIMIT: entry(
    'This pool deletes messages after a time, so older ones cannot be imported.',
    'Turn that off in its settings, or use another pool.',
  ),
  IMPORT_NOT_OWNER: entry('Only an owner can import a chat.', 'Give the export to an owner.'),
  WINDOW_NO_ACCOUNT: entry(
    'This computer belongs to no account yet.',
    'Add it to yours with `rockpool agent --server URL`, where URL is the address at which you open Rockpool. Then run `rockpool open` again.',
  ),
  WINDOW_NOT_BUILT: entry(
    'This installation has no web client.',
    'In a clone, run `npm run build`. Otherwise install Rockpool again.',
  ),
  WINDOW_SIGNED_OUT: entry(
    'This computer is no longer signed in, because its sign-in has expired.',
    'Run `rockpool agent` in a terminal and add it to your account again; its messages and files stay. Then run `rockpool open` again.',
  ),
  WINDOW_NO_AGENT: entry(
    'The agent did not start.',
    'Run `rockpool agent` in a terminal to see why.',
  ),
  WINDOW_NO_BROWSER: entry(
    'No browser opened the window.',
    'A window needs a desktop session. Name a browser with --browser, or open the address that `rockpool open --print` prints.',
  ),
  WINDOW_NO_CHOOSER: entry(
    'This computer has no dialog for choosing files.',
    'Install zenity or kdialog, and try again.',
  ),
  WINDOW_CANCELLED: entry(
    'It was cancelled in the window.',
    'Start it again if you still want it.',
  ),
  WINDOW_NO_SERVER: entry(
    'No Rockpool answers at that address.',
    'Check the address, and the network of this computer.',
  ),
  WINDOW_CHOICE_UNKNOWN: entry(
    'The agent no longer knows what you have chosen.',
    'Choose it again.',
  ),
  WINDOW_LINK_UNKNOWN: entry(
    'This link is neither an invite nor the address of a pool or message.',
    'Copy the whole link once more, or open it in a browser.',
  ),
  WINDOW_NOT_INSTALLED: entry(
    'Rockpool cannot be added to this desktop.',
    'Let your system run `rockpool open` by its own means.',
  ),
  WEB_CLIENT_UNAVAILABLE: entry(
    'The server delivers no web client.',
    'Open the address in a browser, and try again when it works there.',
  ),
  NEARBY_NOBODY: entry(
    'That receiver was not found on this network.',
    'Run `rockpool nearby receive` there. If the network blocks discovery, name it as --to ADDRESS:PORT.',
  ),
  NEARBY_SEVERAL: entry('Several machines receive here.', 'Choose one with --to.'),
  NEARBY_UNREACHABLE: entry(
    'The receiver does not answer.',
    'Check that it still waits, and that its firewall allows that port.',
  ),
  NEARBY_PORT: entry(
    'This machine cannot listen on that address and port.',
    'Choose another address or port.',
  ),
  NEARBY_OWN_ONLY: entry(
    'That machine takes files only from the devices of its own person.',
    'If it is yours, start `rockpool agent` here. If not, ask for `rockpool nearby receive` there.',
  ),
  NEARBY_GUESSING: entry(
    'Somebody on this network has connected many times, perhaps to guess the digits.',
    'Hand it over on another network, or start again if you know that it was no attack.',
  ),
  NEARBY_BUSY: entry('The receiver is busy with somebody else.', 'Try again in a moment.'),
  NEARBY_PAUSED: entry(
    'The limits of one of the two machines pause transfers of files now.',
    '`rockpool limits` there says why, and changes that. Texts still go.',
  ),
  NEARBY_DECLINED: entry(
    'One of you has said no, so nothing was handed over.',
    'If the digits differed, somebody else on this network has answered: choose the receiver by its address.',
  ),
  NEARBY_NO_ANSWER: entry(
    'The input ended before the question was answered, so nothing was handed over.',
    'Run the command in a terminal, or write y to its standard input once the digits are compared.',
  ),
  NEARBY_NOT_SAVED: entry(
    'The receiver could not save it.',
    'Its disk may be full. Look at what it says, and send again.',
  ),
  NEARBY_BROKEN: entry(
    'The connection to the other machine has ended.',
    'Send again what is missing; no part of a file was kept.',
  ),
  TIME_OVER: entry('The time of --timeout is over.', 'Give the command more time if it needs it.'),
} as const satisfies Readonly<Record<string, AgentErrorEntry>>;

export type AgentErrorCode = keyof typeof AGENT_ERRORS;

export class AgentError extends Error {
  readonly code: AgentErrorCode;
  /** The detail names the affected file, pool or directory, or explains the error in whole sentences. */
  readonly detail: string;
  constructor(code: AgentErrorCode, detail = '', options?: ErrorOptions) {
    const { message, remedy } = AGENT_ERRORS[code];
    super(`${code}: ${withDetail(message, detail)} ${remedy}`, options);
    this.name = 'AgentError';
    this.code = code;
    this.detail = detail;
  }
}

/** Adds the detail to the message. A sentence is appended, and any other detail, such as a path, is put in brackets. */
export function withDetail(message: string, detail: string): string {
  if (detail === '') return message;
  return /[.!?]$/.test(detail) ? `${message} ${detail}` : `${message.slice(0, -1)} (${detail}).`;
}
