// Defines the request about shared folders that `rockpool folders` and the library send to the agent.

import type { SchemaType } from '@rockpool/protocol';
import { array, map, oneOf, uint } from '@rockpool/protocol';
import { FOLDER_WRITERS_MAX } from '@rockpool/protocol/live';
import { typedChoice } from '../../agent/agent-requests.ts';
import {
  anyId,
  flag,
  NAME_CHARACTERS_MAX,
  PATH_CHARACTERS_MAX,
  typedText,
} from '../../agent/request.ts';
import { WANTED_PATHS_MAX } from './limits.ts';

const FOLDER_ACTIONS = [
  'list',
  'share',
  'join',
  'status',
  'paths',
  'get',
  'versions',
  'restore',
  'resume',
  'set',
  'leave',
  'end',
  'bringBack',
  'changes',
  'wait',
  'pause',
  'unpause',
  'scan',
  'move',
  'free',
  'giveUp',
  'confirm',
  'page',
] as const;

export const folderRequestSchema = map(
  { action: oneOf(...FOLDER_ACTIONS) },
  {
    /** Names the folder, as a person has typed it. */
    folder: typedText(PATH_CHARACTERS_MAX),
    /** The path is relative to the folder. For `share`, `join` and `move`, it is the absolute path of the folder's directory. */
    path: typedText(PATH_CHARACTERS_MAX),
    pool: anyId,
    name: typedText(NAME_CHARACTERS_MAX),
    /**
     * Names the members who may write besides this person, as the person typed them. If the list is omitted, all
     * members may write.
     */
    writers: array(typedChoice, FOLDER_WRITERS_MAX),
    isReadOnly: flag,
    isOnDemand: flag,
    /** For `join`, lists the paths whose files are not fetched. */
    leftOut: array(typedText(PATH_CHARACTERS_MAX), WANTED_PATHS_MAX),
    /** For `share` and `set`, says whether always-on devices keep a copy. */
    isKept: flag,
    /**
     * For `share` and `set`, says whether the pool's backup keeps the folder. A new folder is backed up unless this
     * flag is false.
     */
    isBackedUp: flag,
    /** For `share`, the folder obeys its `.gitignore` files unless this flag is false. */
    obeysGitignore: flag,
    binBytes: uint(),
    version: uint(),
    /** For `restore`, this is the time to go back to. For `changes`, this is the time from which changes are listed. */
    timeMs: uint(),
    isDryRun: flag,
    how: oneOf('fetch', 'delete'),
    wait: flag,
  },
);

export type FolderRequest = SchemaType<typeof folderRequestSchema>;
