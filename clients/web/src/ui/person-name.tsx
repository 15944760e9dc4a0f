// Renders a person's name.

import { fingerprint, type PersonView } from '@rockpool/client-core';
import { shownName } from './distinct-name.ts';
import { t } from './texts.ts';
import './person-name.css';

/** Marks a generated name, and adds part of the person's id if two people have the same name. */
export function PersonName(props: {
  readonly person: PersonView;
  /** If true, the id is shown even if nobody else has the same name. */
  readonly showsId?: boolean;
}) {
  const { person } = props;
  const title = t(person.hasInventedName ? 'inventedName' : 'chosenName', {
    name: person.name,
    fingerprint: fingerprint(person),
  });
  return (
    <span
      className="person-name"
      title={person.isNameUnknown ? `${t('nameUnknown')} (${fingerprint(person)})` : title}
    >
      <bdi data-invented={person.hasInventedName === true}>
        {person.isNameUnknown ? shownName(person) : person.name}
      </bdi>
      {(props.showsId || person.distinctName) && !person.isNameUnknown && (
        <span className="soft small"> {fingerprint(person)}</span>
      )}
    </span>
  );
}
