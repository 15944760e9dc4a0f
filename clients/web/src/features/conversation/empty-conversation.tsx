import type { PoolView } from '@rockpool/client-core';
import { UserPlus } from 'lucide-react';
import { useView } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { useSettled } from '../../ui/use-settled.ts';

const HISTORY_COMES =
  'Names and messages arrive as soon as one of your devices or a member is online.';

/** Shown above the person's own messages while the others' are missing. */
export function HistoryMissing() {
  return (
    <p className="history-missing soft small" role="status">
      {HISTORY_COMES}
    </p>
  );
}

/** Shown while a part of a long history is missing, unless that is over in a moment. */
export function EntriesMissing({ count }: { readonly count: number | undefined }) {
  const takesLong = useSettled(count !== undefined, false);
  if (!takesLong || count === undefined) return null;
  return (
    <p className="history-missing soft small">
      Messages that are not on this device yet: about {count.toLocaleString()}. They come while a
      device that has them is online.
    </p>
  );
}

/** Explains why a conversation is empty, and offers the next step. */
export function EmptyConversation(props: {
  readonly pool: PoolView;
  readonly awaitsHistory: boolean;
  readonly onInvite: () => void;
}) {
  const isNewDevice = useView().me?.firstSync !== undefined;
  const takesLong = useSettled(props.awaitsHistory, false);
  if (props.awaitsHistory) {
    // A new device says above what it waits for.
    return (
      <section className="nobody-yet" role="status">
        {takesLong && (
          <>
            <h2>Nothing has come yet</h2>
            <p className="soft">
              {isNewDevice ? 'Messages are on the members’ devices only.' : HISTORY_COMES} No server
              keeps them.
            </p>
          </>
        )}
      </section>
    );
  }
  return (
    <section className="nobody-yet">
      <h2>Nobody else is here yet</h2>
      <p className="soft">
        Invite somebody with a link. Messages and files that you send before that stay on this
        device until somebody joins.
      </p>
      {props.pool.role === 'owner' && (
        <Button look="primary" icon={<UserPlus aria-hidden="true" />} onClick={props.onInvite}>
          Invite somebody
        </Button>
      )}
    </section>
  );
}
