import type { Entry, FileEntry, MembershipEntry, PersonView, TextEntry } from './entries.ts';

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
    case 'renamed':
      return entry.mine
        ? `You are now called ${entry.name}`
        : `${entry.nameBefore} is now called ${entry.name}`;
  }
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
