import type { Ignored, MemberView, PoolView } from '@rockpool/client-core';
import { useServices } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { t } from './texts.ts';

/** Mutes or blocks a member for this person only. */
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
