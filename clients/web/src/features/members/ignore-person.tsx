import type { Ignored, MemberView, PoolView } from '@rockpool/client-core';
import { useServices } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';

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
      <p className="soft">
        Muted, {name} no longer counts as unread. Blocked, their messages are hidden too, and their
        files come only if you ask. This holds on all your devices, and {name} does not learn of it.
      </p>
      <div className="dialog-actions">
        <Button busy={busy} onClick={() => toggle('muted')}>
          {now === 'muted' ? 'Unmute' : 'Mute'}
        </Button>
        <Button busy={busy} onClick={() => toggle('blocked')}>
          {now === 'blocked' ? 'Unblock' : 'Block'}
        </Button>
      </div>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}
