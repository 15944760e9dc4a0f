import type { MemberView, PoolView } from '@rockpool/client-core';
import { useState } from 'react';
import { useServices } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { countInWords } from '../../ui/words.ts';
import { alwaysOnInWords } from './always-on-words.ts';
import { IgnorePerson } from './ignore-person.tsx';
import { updateFirst } from './older-versions.ts';

/** What this person can change about a member. */
export function MemberDialog(props: {
  readonly pool: PoolView;
  readonly member: MemberView;
  readonly onClose: () => void;
}) {
  const { pool, member, onClose } = props;
  const keeps = alwaysOnInWords([member]);
  return (
    <Dialog title={member.name} onClose={onClose}>
      {keeps !== undefined && <p>{keeps} That ends with the membership.</p>}
      <IgnorePerson pool={pool} member={member} />
      {pool.role === 'owner' && <OwnerChoices {...props} />}
    </Dialog>
  );
}

function OwnerChoices(props: {
  readonly pool: PoolView;
  readonly member: MemberView;
  readonly onClose: () => void;
}) {
  const { pool, member, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [withdraws, setWithdraws] = useState(true);
  const { userId, name, role, isRemovable } = member;
  const older = pool.members
    .filter((it) => !it.isMe && it !== member && it.devices.some(({ isOlder }) => isOlder))
    .map((it) => it.name);
  const caution = isRemovable ? updateFirst(pool, 'a change here') : undefined;
  // An owner may have made or know any of them.
  const invitesEnd = role === 'owner' && pool.invites.length > 0 ? ' All open invites end.' : '';
  const change = async (to: 'owner' | 'member') => {
    const changed = await run(() => rockpool.setRole(pool.id, userId, to));
    if (changed.ok) onClose();
  };
  const remove = async () => {
    const removed = await run(() => rockpool.endMembership(pool.id, userId));
    if (!removed.ok) return;
    for (const { id } of withdraws && role === 'member' ? pool.invites : []) {
      await run(() => rockpool.withdrawInvite(pool.id, id));
    }
    onClose();
  };
  return (
    <>
      {caution !== undefined && <p className="small">{caution}</p>}
      {role === 'member' && (
        <Choice text="Owners can invite and remove people, and make others owners.">
          <Button busy={busy} onClick={() => change('owner')}>
            Make an owner
          </Button>
        </Choice>
      )}
      {role === 'owner' && isRemovable && (
        <Choice
          text={`${name} stays a member, but can invite and remove nobody any more.${invitesEnd}`}
        >
          <Button busy={busy} onClick={() => change('member')}>
            Take back the owner’s rights
          </Button>
        </Choice>
      )}
      {isRemovable ? (
        <Choice
          text={`${name} gets nothing new, and the pool disappears from their screen. What they wrote stays.`}
        >
          {role === 'owner' && invitesEnd !== '' && <p className="small">{invitesEnd}</p>}
          {role === 'member' && pool.invites.length > 0 && (
            <label>
              <input
                type="checkbox"
                checked={withdraws}
                onChange={(event) => setWithdraws(event.target.checked)}
              />
              Also withdraw {countInWords(pool.invites.length, 'open invite', 'open invites')}, with
              which they could come back
            </label>
          )}
          {older.length > 0 && (
            <p className="small">
              {older.join(', ')} should update: until then, devices with an older version go on
              exchanging messages with {name}.
            </p>
          )}
          <Button busy={busy} onClick={remove}>
            Remove from this pool
          </Button>
        </Choice>
      ) : (
        <p className="soft">
          {name} has been an owner for longer than you, so you cannot remove them.
        </p>
      )}
      {error !== undefined && <Failure error={error} />}
    </>
  );
}

function Choice(props: { readonly text: string; readonly children: React.ReactNode }) {
  return (
    <section className="dialog-choice">
      <p className="soft">{props.text}</p>
      {props.children}
    </section>
  );
}
