// Chooses display names that distinguish people who have the same name.

import { type PersonView, sharesNameWith, withFingerprint } from '@rockpool/client-core';
import { t } from './texts.ts';

type Person = Pick<PersonView, 'userId' | 'name' | 'distinctName' | 'isNameUnknown'>;

/**
 * Returns a name that distinguishes the person from others with the same name. Until the name has arrived, returns a
 * placeholder that cannot be mistaken for a name.
 */
export function shownName(person: Person): string {
  return person.isNameUnknown ? t('unknownPerson') : (person.distinctName ?? person.name);
}

/**
 * Adds fingerprints to duplicate names in a list of people from several pools. Such a list can contain people with the
 * same name who share no pool.
 */
export function withDistinctNames<P extends Person>(people: readonly P[]): readonly P[] {
  const sharesName = sharesNameWith(people);
  return people.map((it) => (sharesName(it) ? { ...it, distinctName: withFingerprint(it) } : it));
}
