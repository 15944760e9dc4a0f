// The slots, and what the list of features puts into them.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MemberView } from '@rockpool/client-core';
import t from 'tap';
import type * as WindowFeature from '../src/features/window/feature.tsx';
import { atEnd, collectSlots, type MessageRights, type PoolProps } from '../src/shell/feature.ts';
import type { Message } from '../src/shell/rights.ts';
import { importFromPage } from './page-modules.ts';

const { slots } = await importFromPage<typeof import('../src/start/home.tsx')>('start/home.tsx');

const member = (userId: string, more: Partial<MemberView> = {}) =>
  ({ userId, name: userId, role: 'member', isMe: false, ...more }) as MemberView;
const [me, owner, ann] = [
  member('me', { isMe: true }),
  member('owner', { role: 'owner' }),
  member('ann'),
];

function message(author: MemberView, more: object = {}): Message {
  return { kind: 'text', text: 'x', author, mine: author.isMe, ...more } as unknown as Message;
}

/** A feature with a further action tests that itself. */
const TESTED =
  `react reply whisper edit copy copyLink forward fileLink fetch keep unkeep cancelDownload deleteHere pin unpin
  important confirm unmark details retract`.split(/\s+/);

function actions(entry: Message, pool: object = {}): string {
  const rights: MessageRights = {
    role: 'member',
    members: [me, owner, ann],
    userId: 'me',
    ownPool: 'other',
    ...pool,
  };
  return slots.messageActions
    .flatMap(({ name, isAllowed }) =>
      TESTED.includes(name) && isAllowed(entry, rights) ? name : [],
    )
    .join(' ');
}

t.test('a slot has its parts in the order of the features, and late ones last', async (t) => {
  const [First, Second, Third, Late] = [() => 1, () => 2, () => 3, () => 4];
  const { poolBars, panels } = collectSlots([
    { poolBars: [atEnd(Late), First] },
    {},
    { poolBars: [Second, Third] },
  ]);
  t.same(
    poolBars.map((bar) => bar({} as PoolProps)),
    [1, 2, 3, 4],
  );
  t.same(panels, []);
});

t.test('two features cannot have a dialog or a message action of the same name', async (t) => {
  const dialogs = { help: () => null };
  t.throws(() => collectSlots([{ dialogs }, { dialogs }]), /the dialog "help"/);
  const messageActions = slots.messageActions.slice(0, 1);
  t.throws(() => collectSlots([{ messageActions }, { messageActions }]), /action "react"/);
});

t.test('each dialog that released pages had in their addresses still exists', async (t) => {
  const released =
    `add-device admin alias archive board broadcast connection date devices file-link folder help install
    introduction leave marked member nearby new-pool notifications profile rename reports search settings share storage
    unconfirmed view`.split(/\s+/);
  t.same(
    released.filter((name) => !(name in slots.dialogs)),
    [],
  );
});

t.test('each dialog that the source opens by its name exists', async (t) => {
  const opened = globSync(join(import.meta.dirname, '../src/**/*.{ts,tsx}')).flatMap((path) =>
    [...readFileSync(path, 'utf8').matchAll(/openDialog\(['`]([a-z-]+)/g)].map(
      ([, name = '']) => name,
    ),
  );
  t.ok(opened.includes('help'));
  const { inWindow } = await importFromPage<typeof WindowFeature>('features/window/feature.tsx');
  const dialogs = { ...slots.dialogs, ...inWindow.dialogs };
  // The dialog of invites is a part of the page, because it keeps its link while it is closed.
  t.same([...new Set(opened.filter((name) => !(name in dialogs)))], ['invite']);
});

t.test('only allowed actions are offered', async (t) => {
  const [asOwner, announcing] = [{ role: 'owner' }, { rules: { writers: 'owners' } }];
  t.equal(actions(message(ann)), 'react reply whisper copy copyLink forward details');
  t.equal(actions(message(me)), 'react reply edit copy copyLink forward details retract');
  t.match(actions(message(ann), asOwner), /forward pin important details retract$/);
  const proposed = { isPinned: true, importance: { userIds: ['owner'], missing: 1 } };
  t.match(actions(message(ann, proposed), asOwner), /forward unpin confirm unmark details/);
  t.equal(actions(message(ann, { whisperTo: me }), asOwner), 'reply copy forward');
  t.equal(actions(message(me, { whisperTo: ann })), 'reply copy forward retract');
  t.equal(actions(message(me, { whisperTo: { userId: 'left' } })), 'copy forward retract');
  t.equal(actions(message(owner), announcing), 'react whisper copy copyLink forward details');
  t.equal(actions(message(ann, { whisperTo: me }), announcing), 'copy forward');
  t.equal(actions(message(me), { alarm: { level: 'stop' } }), 'copy copyLink forward details');
});

t.test('the actions at a file follow from its transfer', async (t) => {
  const file = (transfer: object) =>
    actions(message(ann, { kind: 'file', transfer: { bytesHeld: 0, ...transfer } }));
  t.match(file({ state: 'complete' }), /copyLink forward fileLink keep deleteHere details$/);
  t.match(file({ state: 'complete', isOriginal: true }), /copyLink forward fileLink details$/);
  t.match(file({ state: 'waiting' }), /copyLink fetch keep cancelDownload details$/);
  t.match(file({ state: 'waiting', onRequest: true, isKept: true }), /copyLink unkeep details$/);
});

t.test('a text that others answer as it is cannot be edited', async (t) => {
  t.equal(
    actions(message(me, { isFixed: true })),
    'react reply copy copyLink forward details retract',
  );
});
