// Describes in English the entries that are not messages, such as joins, renames and changes of settings.

import type {
  Entry,
  FileEntry,
  FolderTransition,
  MembershipEntry,
  PersonView,
  SettingEntry,
  TextEntry,
} from './entries.ts';

/** Describes an entry that has no text and no file. */
export function changeInWords(
  entry: Exclude<Entry, TextEntry | FileEntry>,
  nameOf = (person: PersonView) => person.name,
): string {
  const name = entry.mine ? 'You' : nameOf(entry.author);
  switch (entry.kind) {
    case 'unreadable':
      return `${name} wrote something that this version cannot show. Update to see it.`;
    case 'retracted':
      return entry.by === undefined
        ? `${name} deleted a message`
        : `${nameOf(entry.by)} deleted a message of ${entry.mine ? 'yours' : name}`;
    case 'joined':
      return `${name} joined`;
    case 'membership':
      return membershipInWords(entry, name, entry.by && nameOf(entry.by));
    case 'setting':
      return `${name} ${settingInWords(entry, entry.whom?.isMe ? 'you' : entry.whom && nameOf(entry.whom))}`;
    case 'renamed':
      return entry.mine
        ? `You are now called ${entry.name}`
        : `${entry.nameBefore} is now called ${entry.name}`;
  }
}

/** Returns the words that follow the name of the person who changed a setting. */
export function settingInWords(
  { key, value, folder }: Pick<SettingEntry, 'key' | 'value' | 'folder'>,
  whom = '',
): string {
  switch (key) {
    case 'name':
      return `renamed the pool to “${value}”`;
    case 'folder':
      return folderInWords(value as FolderTransition, `“${folder}”`);
    case 'silence':
      return value === 'on' ? `silenced ${whom}` : `let ${whom} write again`;
    case 'writers':
      return value === 'owners' ? 'let only owners write' : 'let everybody write';
    case 'history':
      return `${value === 'all' ? 'opened earlier messages to' : 'hid earlier messages from'} newcomers`;
    case 'confirmations':
      return `set the number of owners who make a message important to ${value}`;
    case 'keptDays':
      if (value === '0') return 'lifted the time limit for messages';
      return `set messages to be deleted after ${value === '1' ? 'a day' : `${value} days`}`;
  }
}

function folderInWords(transition: FolderTransition, name: string): string {
  return {
    started: `started the folder ${name}`,
    startedReadOnly: `started the folder ${name}, which only some can change`,
    ended: `ended the folder ${name}`,
    broughtBack: `brought back the folder ${name}`,
    takenOut: `took the folder ${name} out of the backup`,
    backedUp: `put the folder ${name} into the backup again`,
  }[transition];
}

function membershipInWords(
  { change, by, mine }: MembershipEntry,
  name: string,
  byName: string | undefined,
): string {
  const whom = mine ? 'you' : name;
  const who = by?.isMe === true ? 'You' : byName;
  if (change === 'ended') return who === undefined ? `${name} left` : `${who} removed ${whom}`;
  if (change === 'owner') return `${who ?? name} made ${whom} an owner`;
  return who === undefined
    ? `${name} gave up being an owner`
    : `${who} made ${whom} a member without an owner's rights`;
}
