import { type PersonView, sharesNameWith, withFingerprint } from '@rockpool/client-core';
import { t } from './texts.ts';

type Person = Pick<PersonView, 'userId' | 'name' | 'distinctName' | 'isNameUnknown'>;

/** The name that tells a person from their namesakes, or a placeholder that nobody takes for one while it has not arrived. */
export function shownName(person: Person): string {
  return person.isNameUnknown ? t('unknownPerson') : (person.distinctName ?? person.name);
}

/** For a list of people from several pools, in which namesakes meet who share none. */
export function withDistinctNames<P extends Person>(people: readonly P[]): readonly P[] {
  const sharesName = sharesNameWith(people);
  return people.map((it) => (sharesName(it) ? { ...it, distinctName: withFingerprint(it) } : it));
}
