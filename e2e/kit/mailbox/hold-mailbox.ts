import { MAILBOX_PATH } from '@rockpool/protocol/mailbox';
import type { Person } from '../person.ts';

/** No request of this person reaches the mailbox, as on a stalled network, until the returned function is called. */
export async function holdMailbox({ page }: Person): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  await page.context().route(`**${MAILBOX_PATH}/**`, (it) => promise.then(() => it.continue()));
  return resolve;
}
