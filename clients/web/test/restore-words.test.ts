// A person is offered only the keys that can work, and is told of each passkey whether it restores.

import type { ClientView, Me } from '@rockpool/client-core';
import t from 'tap';
import { me } from '../gallery/own-devices.ts';
import { mayUnlock, passkeysToSetUp } from '../src/features/restore/passkey-states.ts';
import { passkeyOutlookInWords, restoreStatusInWords } from '../src/features/restore/texts.ts';

const BOTH = ['01', '02'];

function withRestore(fields: Partial<NonNullable<Me['restore']>>): Me {
  const openingPasskeys = 2 - (fields.withoutOpener?.length ?? 0);
  const saved = { isOn: true, state: 'saved', passkeys: 2, paperKeyOpens: false } as const;
  return { ...me, restore: { ...saved, openingPasskeys, ...fields } };
}
const outlookOf = (person: Me) =>
  restoreStatusInWords({ me: person, pools: [] } as unknown as ClientView);

t.test('Settings says which passkeys bring nothing back', async (t) => {
  const cancelled = withRestore({ withoutOpener: ['02'] });
  t.match(
    outlookOf(cancelled),
    /^Your passkey brings back.* One of your passkeys only signs you in/,
  );
  t.match(
    BOTH.map((id) => passkeyOutlookInWords(cancelled, id)),
    [/^Brings your things back/, /^Does not bring/],
  );
  t.same(passkeysToSetUp(cancelled), ['02']);
  t.match(passkeyOutlookInWords(withRestore({ state: 'checking' }), '02'), /not yet confirmed/);
});

t.test('a passkey that has given no secret is not offered again', async (t) => {
  const failed = withRestore({ withoutOpener: BOTH, withoutSecret: BOTH });
  t.same(passkeysToSetUp(failed), []);
  t.match(outlookOf(failed), /cannot bring your things back.*A paper key can/);
});

t.test('a locked device names only the keys that can unlock it', async (t) => {
  const locked = (fields: Parameters<typeof withRestore>[0]) => {
    const person = withRestore({ isLocked: true, ...fields });
    return [mayUnlock(person), outlookOf(person)];
  };
  t.match(locked({ withoutOpener: BOTH }), [false, /Only another of your devices/]);
  t.match(locked({ withoutOpener: ['02'], withoutSecret: ['01'] }), [false, /Only another/]);
  t.match(locked({ withoutOpener: BOTH, paperKeyOpens: true }), [true, /Use your paper key/]);
  t.match(locked({ withoutOpener: ['02'] }), [true, /with your passkey, or open/]);
});
