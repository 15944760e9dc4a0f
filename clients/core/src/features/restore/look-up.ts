// [PER-7] Asks the backup for other people's public keys.

import { type Ref, toHex } from '@rockpool/protocol';
import { BACKUP_PEOPLE_MAX, BACKUP_PERSON_STREAMS_MAX } from '@rockpool/protocol/limits';
import type { Scope } from '../../base/scope.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { PersonKey } from '../../identity/person/person-keys.ts';
import { NotNow } from '../../mailbox/task.ts';
import { LOOK_UP_WAIT_MS } from './limits.ts';
import { byAge, decodeIfSigned, isValidKeyStatement } from './proofs.ts';

export async function lookUp(
  engine: FeatureContext,
  { scope, account, mailbox: service }: SignIn,
  users: readonly Ref[],
): Promise<readonly PersonKey[] | undefined> {
  if (service.offer === undefined) return undefined;
  if (users.length === 0 || !service.hasBackup) return [];
  const ids = users.slice(0, BACKUP_PEOPLE_MAX).map(([, id]) => id);
  const asked = service.askBackup(account.user, 'people', { v: 1, users: ids }).catch((cause) => {
    if (!(cause instanceof NotNow)) throw cause;
  });
  const answer = await withLookUpTimeout(scope, asked);
  if (!answer) return undefined;
  const byUser = Map.groupBy(answer.people, ([id]) => toHex(id));
  const keysOf = async (user: Ref) => {
    const chain = engine.chains.user(user);
    const items = byUser.get(toHex(user[1]))?.slice(0, BACKUP_PERSON_STREAMS_MAX);
    if (chain === undefined || items === undefined) return [];
    const all = items.map(([, data]) =>
      decodeIfSigned(engine.platform.crypto, chain, 'personkey', data),
    );
    return (await Promise.all(all))
      .flatMap((it) => (it && isValidKeyStatement(it, chain) ? [it] : []))
      .sort(byAge)
      .map(({ point, head: [seq] }) => ({ user, point, seq }));
  };
  return (await Promise.all(users.map(keysOf))).flat();
}

/** Resolves to undefined after LOOK_UP_WAIT_MS, so that a slow look-up of keys does not hold up messages. */
export function withLookUpTimeout<T>(scope: Scope, work: Promise<T>): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const cancel = scope.after(LOOK_UP_WAIT_MS, () => resolve(undefined));
    work.then(resolve, reject).finally(cancel);
  });
}
