// The controls for muting and blocking members.

import {
  type Ignored,
  type IgnoredPerson,
  type MemberView,
  type PoolView,
  sharesNameWith,
} from '@rockpool/client-core';
import { useServices } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { PersonName } from '../../../ui/person-name.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { t } from './texts.ts';

/** Lists the people whom this person has muted or blocked in the pool, including former members. */
export function IgnoredPeople({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const people = Object.values(pool.ignored);
  const sharesName = sharesNameWith([...pool.members, ...people]);
  return (
    <section>
      <h3>{t('ignored')}</h3>
      <ul aria-label={t('ignored')} className="details-members">
        {people.map((person) => (
          <li key={person.userId} className="details-ignored">
            <p>
              <strong className="two-lines">
                <PersonName person={person} showsId={sharesName(person)} />
              </strong>
              <span className="soft small">
                {person.how === 'muted' ? t('muted') : t('blocked')}
              </span>
            </p>
            <Button
              variant="quiet"
              busy={busy}
              aria-label={t(person.how === 'muted' ? 'unmuteNamed' : 'unblockNamed', {
                name: person.name,
              })}
              onClick={() => run(() => rockpool.ignore(pool.id, person.userId))}
            >
              {undoing(person)}
            </Button>
          </li>
        ))}
      </ul>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}

function undoing({ how }: IgnoredPerson): string {
  return how === 'muted' ? t('unmute') : t('unblock');
}

/** Mutes or blocks a member. Only the signed-in user's own view changes. */
export function IgnorePerson({
  pool,
  member: { userId, name },
}: {
  readonly pool: PoolView;
  readonly member: MemberView;
}) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const now = pool.ignored[userId]?.how;
  const toggle = (how: Ignored) =>
    run(() => rockpool.ignore(pool.id, userId, now === how ? undefined : how));
  return (
    <section className="dialog-choice">
      <h3>{t('ignoring.title')}</h3>
      <p className="soft small">{t('ignoring', { name })}</p>
      <div className="dialog-actions">
        <Button busy={busy} onClick={() => toggle('muted')}>
          {now === 'muted' ? t('unmute') : t('mute')}
        </Button>
        <Button busy={busy} onClick={() => toggle('blocked')}>
          {now === 'blocked' ? t('unblock') : t('block')}
        </Button>
      </div>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}
