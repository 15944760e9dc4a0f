// The dialogs that list the people from all pools and chats, to start a chat with one person or to add people to
// another pool.

import { foldText, type Id, type MemberView, type PoolView } from '@rockpool/client-core';
import { type ReactNode, useState } from 'react';
import english from '../../../messages/en/chats.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import type { DialogProps, PoolProps } from '../../shell/feature.ts';
import { maySend, whisperPartners } from '../../shell/rights.ts';
import { PersonAvatar } from '../../ui/avatar.tsx';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName, withDistinctNames } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { useAction } from '../../ui/use-action.ts';

const t = texts('chats', english);

/** A list with more people than this gets a search field. */
const UNFILTERED_MAX = 7;
const LISTED_MAX = 100;

/** `pool` is a pool that this person shares with the user, through which they can be invited. */
type KnownPerson = MemberView & { readonly pool: PoolView };

/** Of the pools shared with a person, one with a mailbox is preferred, because a new chat inherits that setting. */
function knownPeople(pools: readonly PoolView[]): readonly KnownPerson[] {
  const rank = ({ chat, mailbox }: PoolView) => (chat ? 2 : mailbox?.isOn ? 0 : 1);
  const known = new Map<Id, KnownPerson>();
  for (const pool of pools.filter(maySend).sort((a, b) => rank(a) - rank(b))) {
    for (const member of whisperPartners({ ...pool, isPair: false }))
      if (
        !(known.has(member.userId) || member.isDeleted) &&
        pool.ignored[member.userId]?.how !== 'blocked'
      )
        known.set(member.userId, { ...member, pool });
  }
  return withDistinctNames([...known.values()].sort((a, b) => a.name.localeCompare(b.name)));
}

export function NewChatDialog(
  props: DialogProps & { readonly onChoose: (person: KnownPerson) => void },
) {
  return (
    <Dialog title={t('new')} onClose={props.onClose}>
      <People people={knownPeople(props.pools)}>
        {(person, label) => (
          <button type="button" className="pool-rail-item" onClick={() => props.onChoose(person)}>
            {label}
          </button>
        )}
      </People>
    </Dialog>
  );
}

export function AddPeopleDialog({ pool, pools, onClose }: DialogProps & PoolProps) {
  // The members are read only once, so that a person who joins stays in the list and no row moves under the finger.
  const [members] = useState(() => new Set(pool.members.map(({ userId }) => userId)));
  const others = pools.filter(({ id }) => id !== pool.id);
  return (
    <Dialog title={t('add.title', { pool: poolName(pool) })} onClose={onClose}>
      <p className="soft">{t('add.hint')}</p>
      <People people={knownPeople(others).filter(({ userId }) => !members.has(userId))}>
        {(person, label) => <AddPersonRow {...{ pool, person, label }} />}
      </People>
    </Dialog>
  );
}

function AddPersonRow(
  props: PoolProps & { readonly person: KnownPerson; readonly label: ReactNode },
) {
  const { pool, person } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [isInvited, setInvited] = useState(false);
  const hasJoined = pool.members.some(({ userId }) => userId === person.userId);
  const add = async () => {
    if (!isInvited) setInvited((await run(() => rockpool.addMember(pool.id, person.userId))).ok);
  };
  return (
    <>
      <div className="known-person">
        <div className="known-person" id={`known-${person.userId}`}>
          {props.label}
        </div>
        <Button
          variant={isInvited ? 'quiet' : 'plain'}
          busy={busy}
          aria-live="polite"
          aria-describedby={`known-${person.userId}`}
          onClick={add}
        >
          {t(hasJoined ? 'add.joined' : isInvited ? 'add.invited' : 'add.one')}
        </Button>
      </div>
      {error !== undefined && <Failure error={error} />}
    </>
  );
}

function People(props: {
  readonly people: readonly KnownPerson[];
  readonly children: (person: KnownPerson, label: ReactNode) => ReactNode;
}) {
  const { people } = props;
  const [filter, setFilter] = useState('');
  const found = people.filter(({ name }) => foldText(name).includes(foldText(filter.trim())));
  const labelOf = (person: KnownPerson) => (
    <>
      <PersonAvatar person={person} />
      <span className="pool-rail-words">
        <span className="pool-rail-name" dir="auto">
          {shownName(person)}
        </span>
        {!person.pool.chat && (
          <span className="pool-rail-newest soft small" dir="auto">
            {poolName(person.pool)}
          </span>
        )}
      </span>
    </>
  );
  return (
    <>
      {people.length > UNFILTERED_MAX && (
        <TextField
          label={t('find')}
          type="search"
          value={filter}
          onChange={({ currentTarget }) => setFilter(currentTarget.value)}
        />
      )}
      <ul className="known-people">
        {found.slice(0, LISTED_MAX).map((person) => (
          <li key={person.userId}>{props.children(person, labelOf(person))}</li>
        ))}
      </ul>
      {found.length === 0 && <p className="soft">{t('nobody')}</p>}
      {found.length > LISTED_MAX && <p className="soft">{t('more')}</p>}
    </>
  );
}
