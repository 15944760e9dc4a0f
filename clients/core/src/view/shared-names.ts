// Distinguishes people with the same name by appending the beginning of their ids, which they cannot choose.

import type { PersonView } from './entries.ts';

type Person = Pick<PersonView, 'userId' | 'name'>;

/** An id is shortened to the length that `rockpool pools show` prints. */
const ID_CHARACTERS = 8;

/** Returns a function that tests whether somebody else in `people` has a given person's name, ignoring case and spacing. */
export function sharesNameWith(people: Iterable<Person>): (person: Person) => boolean {
  const usersByName = new Map<string, Set<string>>();
  for (const person of people) {
    const key = nameKey(person.name);
    usersByName.set(key, (usersByName.get(key) ?? new Set<string>()).add(person.userId));
  }
  return (person) => {
    const users = usersByName.get(nameKey(person.name));
    return users !== undefined && users.size > Number(users.has(person.userId));
  };
}

export function nameWithId({ userId, name }: Person): string {
  return `${name} (${userId.slice(0, ID_CHARACTERS)})`;
}

/** Returns the four characters of a person's id that screens show beside an ambiguous name. */
export function fingerprint({ userId }: Pick<Person, 'userId'>): string {
  return userId.slice(0, 4).toUpperCase();
}

export function withFingerprint(person: Person): string {
  return `${person.name} ${fingerprint(person)}`;
}

/** Returns a key that is equal for names that differ only in case or spacing. */
export function nameKey(name: string): string {
  return name.toLowerCase().replace(/\s+/g, ' ');
}
