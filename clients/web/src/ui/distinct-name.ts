import { type PersonView, sharesNameWith } from '@rockpool/client-core';

type Person = Pick<PersonView, 'userId' | 'name'>;

/**
 * Caches the test for each list, because every reaction in every row checks the same list, which may have hundreds of members.
 */
const tests = new WeakMap<readonly Person[], (person: Person) => boolean>();

/** Whether another of these people has the name of this person. */
export function sharesName(person: Person, people: readonly Person[]): boolean {
  const test = tests.get(people) ?? sharesNameWith(people);
  tests.set(people, test);
  return test(person);
}

/** For plain text, as `PersonName` shows it: with the fingerprint if another of these people has the same name. */
export function distinctName(person: Person, people: readonly Person[]): string {
  return sharesName(person, people) ? `${person.name} ${fingerprint(person)}` : person.name;
}

/** Four letters of a person's id, which nobody can choose. */
export function fingerprint({ userId }: Pick<PersonView, 'userId'>): string {
  return userId.slice(0, 4).toUpperCase();
}
