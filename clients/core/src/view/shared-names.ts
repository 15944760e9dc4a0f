// Tells people with the same name apart in plain text, by the beginning of their ids, which nobody can choose.

import type { PersonView } from './entries.ts';

type Person = Pick<PersonView, 'userId' | 'name'>;

/** An id is shortened to the length that `rockpool pools show` prints. */
const ID_CHARACTERS = 8;

/** Returns a test of whether another of these people has the name of a person, whatever its case and spaces. */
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

/** Four characters of a person's id, for screens. */
export function fingerprint({ userId }: Pick<Person, 'userId'>): string {
  return userId.slice(0, 4).toUpperCase();
}

export function withFingerprint(person: Person): string {
  return `${person.name} ${fingerprint(person)}`;
}

/** Equal for names that look the same. */
export function nameKey(name: string): string {
  return name.toLowerCase().replace(/\s+/g, ' ');
}
