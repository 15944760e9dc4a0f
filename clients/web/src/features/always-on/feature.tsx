// Devices that keep a pool available while its members are away.

import type { MemberView, PoolView } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import english from '../../../messages/en/always-on.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import type { Feature } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { awaitsOwnDevice } from '../../ui/presence.ts';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { listInWords } from '../../ui/words.ts';

const t = texts('always-on', english);

/** Tells who keeps the pool available, and lets a person with an always-on device decide about their own. */
function AlwaysOn({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { me, ownPool } = useView();
  const { busy, error, run } = useAction();
  const words = alwaysOnInWords(pool.members);
  const canChoose =
    ownPool !== undefined &&
    !awaitsOwnDevice(me) &&
    me?.devices.some(({ kind }) => kind === 'anchor');
  const hasAnchor = pool.members.some(({ devices }) =>
    devices.some(({ kind }) => kind === 'anchor'),
  );
  const canAdd = useServerAnchor(pool.role === 'owner' && !hasAnchor);
  if (words === undefined && !canChoose && !canAdd) return null;
  return (
    <section>
      <h3>{t('alwaysOn.title')}</h3>
      <div className="details-always-on">
        {words !== undefined && <p className="small">{words}</p>}
        {canChoose && (
          <Switch
            label={t('alwaysOn.keep')}
            isOn={!pool.isNotKept}
            busy={busy}
            onChange={(isOn) => run(() => rockpool.keepPool(pool.id, isOn))}
          >
            {pool.isNotKept ? t('alwaysOn.off') : t('alwaysOn.on')}
          </Switch>
        )}
        {canAdd && (
          <>
            <p className="small">
              {t('alwaysOn.offer')} {serverAnchorInWords()}
            </p>
            <Button busy={busy} onClick={() => run(() => rockpool.addServerAnchor(pool.id))}>
              {t('alwaysOn.add')}
            </Button>
          </>
        )}
        {error !== undefined && <Failure error={error} />}
      </div>
    </section>
  );
}

/** Whose always-on devices are online in a pool, and what that means. Undefined if there is none. */
export function alwaysOnInWords(
  members: readonly Pick<MemberView, 'name' | 'isMe' | 'devices'>[],
): string | undefined {
  const keepers = members.flatMap((member) =>
    member.devices
      .filter(({ kind, path }) => kind === 'anchor' && path !== 'offline')
      .map(() => member),
  );
  if (keepers.length === 0) return undefined;
  const others = [...new Set(keepers)].filter(({ isMe }) => !isMe);
  const names = others.map(({ name }) => t('keeps.owner', { name }));
  const count = keepers.length;
  if (others.length === 0) return t('keeps.mine', { count });
  if (!keepers.some(({ isMe }) => isMe))
    return t('keeps.others', { count, names: listInWords(names) });
  return t('keeps.both', { names: listInWords([t('keeps.me'), ...names]) });
}

export function serverAnchorInWords(): string {
  return t('serverAnchor');
}

/** Whether the server's always-on device offers to join pools. Asks only while `isWanted`. */
export function useServerAnchor(isWanted = true): boolean {
  const { rockpool } = useServices();
  const [isOffered, setIsOffered] = useState(false);
  useEffect(() => {
    if (isWanted) void rockpool.hasServerAnchor().then(setIsOffered);
  }, [rockpool, isWanted]);
  return isWanted && isOffered;
}

export const alwaysOn: Feature = {
  detailSections: [AlwaysOn],
};
