import type { PersonView } from '@rockpool/client-core';

/** Names that more than one of these people have, in lower case. */
export function sharedNames(people: readonly Pick<PersonView, 'name'>[]): ReadonlySet<string> {
  const seen = new Set<string>();
  const shared = new Set<string>();
  for (const { name } of people) {
    const key = nameKey(name);
    if (seen.has(key)) shared.add(key);
    seen.add(key);
  }
  return shared;
}

/** Four letters of a person's id, which nobody can choose. */
export function fingerprint({ userId }: Pick<PersonView, 'userId'>): string {
  return userId.slice(0, 4).toUpperCase();
}

export function nameKey(name: string): string {
  return name.toLocaleLowerCase().replace(/\s+/g, ' ');
}
