import type { PersonView } from '@rockpool/client-core';

/** Each reaction of each row asks about the same list, which may have hundreds of members. */
const known = new WeakMap<object, ReadonlySet<string>>();

/** Names that more than one of these people have, in lower case. */
export function sharedNames(people: readonly Pick<PersonView, 'name'>[]): ReadonlySet<string> {
  const before = known.get(people);
  if (before !== undefined) return before;
  const seen = new Set<string>();
  const shared = new Set<string>();
  for (const { name } of people) {
    const key = nameKey(name);
    if (seen.has(key)) shared.add(key);
    seen.add(key);
  }
  known.set(people, shared);
  return shared;
}

/** For plain text, as `PersonName` shows it: with the fingerprint if another of these people has the same name. */
export function distinctName(
  person: Pick<PersonView, 'userId' | 'name'>,
  people: readonly Pick<PersonView, 'name'>[],
): string {
  const { name } = person;
  return sharedNames(people).has(nameKey(name)) ? `${name} ${fingerprint(person)}` : name;
}

/** Four letters of a person's id, which nobody can choose. */
export function fingerprint({ userId }: Pick<PersonView, 'userId'>): string {
  return userId.slice(0, 4).toUpperCase();
}

export function nameKey(name: string): string {
  return name.toLocaleLowerCase().replace(/\s+/g, ' ');
}
