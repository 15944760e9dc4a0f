// The feature with the basic actions on any message: reply, edit, copy, inspect and delete.

import type { Id } from '@rockpool/client-core';
import { Copy, Ear, Info, Link, Pencil, Reply, Trash2 } from 'lucide-react';
import english from '../../../messages/en/message-actions.json' with { type: 'json' };
import { publicOrigin } from '../../platform/adapters/agent-window.ts';
import { texts } from '../../platform/language/texts.ts';
import { pathOf } from '../../platform/place/place.ts';
import {
  type ActionDeps,
  atEnd,
  type Feature,
  type MessageAction,
  type PopupProps,
} from '../../shell/feature.ts';
import { ConfirmAtMessage } from '../../shell/message/action-menu.tsx';
import { filesOf, forEachPart, isAlbum, partsOf } from '../../shell/message/albums.ts';
import {
  mayEdit,
  mayModerate,
  maySend,
  mayWrite,
  type PoolRights,
  partnerOf,
  whisperPartners,
} from '../../shell/rights.ts';
import { copyText } from '../../ui/copy-text.ts';
import { MessageDetails } from './message-details.tsx';

const t = texts('message-actions', english);

export const messages: Feature = {
  messageActions: [
    {
      name: 'reply',
      Icon: Reply,
      label: () => t('action.reply'),
      isInBar: true,
      isAllowed: (entry, rights) => {
        const partner = partnerOf(entry);
        return (
          maySend(rights) && (partner === undefined ? mayWrite(rights) : reaches(partner, rights))
        );
      },
      run: (entry, { compose, draft }) =>
        compose(() => {
          // A reply to a whisper goes to the other person of that whisper. Replying never turns whispering off.
          const answer = draft.to(partnerOf(entry) ?? draft.whisperTo);
          answer.open();
          answer.reply(entry.id);
        }),
    },
    {
      name: 'whisper',
      Icon: Ear,
      label: () => t('action.whisper'),
      isRare: true,
      isAllowed: ({ whisperTo, author }, rights) =>
        maySend(rights) && whisperTo === undefined && reaches(author.userId, rights),
      run: ({ author }, { compose, draft }) => compose(() => draft.to(author.userId).open()),
    },
    {
      name: 'edit',
      Icon: Pencil,
      label: () => t('action.edit'),
      isInBar: true,
      isAllowed: (entry, rights) => maySend(rights) && mayEdit(entry, rights),
      run(entry, { compose, draft }) {
        if (entry.kind !== 'text') return;
        compose(() => draft.setEdit({ entryId: entry.id, text: entry.text, original: entry.text }));
      },
    },
    {
      name: 'copy',
      Icon: Copy,
      label: () => t('action.copy'),
      isAllowed: ({ kind }) => kind === 'text',
      run: (entry, deps) => entry.kind === 'text' && copy(entry.text, t('copied'), deps),
    },
    {
      name: 'copyLink',
      Icon: Link,
      label: () => t('action.copyLink'),
      isRare: true,
      isAllowed: ({ whisperTo }) => whisperTo === undefined,
      run: ({ id }, deps) =>
        copy(publicOrigin() + pathOf({ poolId: deps.poolId, entryId: id }), t('linkCopied'), deps),
    },
    atEnd<MessageAction>({
      name: 'details',
      Icon: Info,
      label: () => t('action.details'),
      isAllowed: (entry) => entry.whisperTo === undefined || filesOf(entry).length > 0,
      run: (_entry, { open }) => open(MessageDetails),
    }),
    atEnd<MessageAction>({
      name: 'retract',
      Icon: Trash2,
      label: (entry) => t(filesOf(entry).length > 0 ? 'retract.confirm' : 'action.retract'),
      isAllowed: (entry, rights) => mayModerate(entry, rights) || (maySend(rights) && entry.mine),
      run: (_entry, { open }) => open(Retract),
    }),
  ],
};

function reaches(userId: Id, rights: PoolRights): boolean {
  return whisperPartners(rights).some((partner) => partner.userId === userId);
}

async function copy(text: string, done: string, { tell }: ActionDeps): Promise<void> {
  if (await copyText(text)) tell('good', done);
  else tell('bad', t('notCopied'));
}

/** Asks before deleting a message. The dialog closes when the message is gone. */
function Retract(props: PopupProps) {
  return (
    <ConfirmAtMessage
      {...props}
      title={
        isAlbum(props.entry)
          ? t('retract.album', { count: props.entry.files.length })
          : t('retract.title')
      }
      effect={t('retract.effect')}
      confirm={t('retract.confirm')}
      action={(rockpool, poolId) =>
        forEachPart(partsOf(props.entry), (id) => rockpool.retract(poolId, id))
      }
    />
  );
}
