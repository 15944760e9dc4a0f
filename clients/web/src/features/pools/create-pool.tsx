// The forms and dialogs for creating a pool, and for joining one with a link.

import type { Id, PoolView, Rockpool } from '@rockpool/client-core';
import { POOL_NAME_BYTES_MAX, toCleanLine } from '@rockpool/protocol';
import { Link, MonitorSmartphone, QrCode, Settings } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/pools.json' with { type: 'json' };
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { texts } from '../../platform/language/texts.ts';
import { openDialog, openNewPool, openPool } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { SETTINGS_DIALOG } from '../../shell/dialogs.tsx';
import { unreadRows } from '../../shell/message/albums.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { ONE_PANE, useMediaQuery } from '../../ui/use-screen.ts';
import { serverAnchorInWords, useServerAnchor } from '../always-on/keepers.ts';
import { retentionChoices, type ServerRetention, setKept } from '../mailbox/kept-on-server.ts';
import { ServerField } from '../mailbox/server-choice.tsx';
import { JoinForm } from '../ways-in/on-use.ts';

const t = texts('pools', english);

const LATE_OFFER_MAX_MS = 60_000;

/**
 * Turns the mailbox on as soon as the server offers it. On a slow network, a person may create their first pool before
 * the server has said that it has a mailbox.
 */
function turnOnMailboxWhenOffered(rockpool: Rockpool, poolId: Id): void {
  const check = () => {
    if (rockpool.view().me?.mailbox === undefined) return;
    stop();
    void rockpool.setMailbox(poolId, true);
  };
  const stop = rockpool.subscribe(check);
  setTimeout(stop, LATE_OFFER_MAX_MS);
  check();
}

export function CreatePoolForm(props: {
  readonly onCreated?: (poolId: Id) => void;
  readonly children?: React.ReactNode;
}) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [name, setName] = useState('');
  const { me } = useView();
  const choices = retentionChoices(me?.mailbox);
  const [chosen, setChosen] = useState<ServerRetention>();
  const kept = chosen ?? choices.at(-1) ?? 'nothing';
  const hasMailbox = kept !== 'nothing';
  const hasOwnAnchor = me?.devices.some(({ kind }) => kind === 'anchor') === true;
  const [isKept, setIsKept] = useState(true);
  const hasServerAnchor = useServerAnchor();
  const [isOnServer, setIsOnServer] = useState(false);
  const isTooLong = tooLongInWords(name, POOL_NAME_BYTES_MAX) !== undefined;
  return (
    <form
      className="dialog-form"
      onSubmit={async (event) => {
        event.preventDefault();
        const created = await run(() => rockpool.createPool(name.trim()));
        if (!created.ok) return;
        const { poolId } = created.value;
        if (!isKept) await rockpool.keepPool(poolId, false);
        // A failure is ignored, because a banner suggests the mailbox again once a message waits for an offline member.
        if (hasMailbox) await setKept(rockpool, { id: poolId }, kept);
        else if (chosen === undefined && !isOnServer) turnOnMailboxWhenOffered(rockpool, poolId);
        // A notice tells the person if the server's always-on device does not join.
        if (isOnServer && !hasMailbox) void rockpool.addServerAnchor(poolId);
        props.onCreated?.(poolId);
      }}
    >
      <TextField
        label={t('name')}
        hint={t('nameHint')}
        value={name}
        required
        bytesMax={POOL_NAME_BYTES_MAX}
        // A name of only blanks is replaced by an empty string, because blanks would satisfy `required`.
        onChange={({ target }) => setName(toCleanLine(target.value) === '' ? '' : target.value)}
      />
      {props.children}
      {choices.length > 1 && <ServerField value={kept} choices={choices} onChoose={setChosen} />}
      {hasOwnAnchor && (
        <Choice isChosen={isKept} onChange={setIsKept}>
          {t('keepOnOwn')}
        </Choice>
      )}
      {hasServerAnchor && !hasMailbox && (
        <Choice isChosen={isOnServer} onChange={setIsOnServer}>
          {t('keepOnServer')} {serverAnchorInWords()}
        </Choice>
      )}
      {error !== undefined && <Failure error={error} />}
      <Button variant="primary" type="submit" busy={busy} disabled={isTooLong}>
        {t('create')}
      </Button>
    </form>
  );
}

export function Choice(props: {
  readonly isChosen: boolean;
  readonly onChange: (isChosen: boolean) => void;
  readonly children: React.ReactNode;
}) {
  return (
    <div className="dialog-choice">
      <label>
        <input
          type="checkbox"
          checked={props.isChosen}
          onChange={({ target }) => props.onChange(target.checked)}
        />
        {props.children}
      </label>
    </div>
  );
}

export function CreatePoolDialog(props: { readonly onClose: () => void }) {
  return (
    <Dialog title={t('newPool')} onClose={props.onClose}>
      <CreatePoolForm
        onCreated={(poolId) => {
          props.onClose();
          openNewPool(poolId);
        }}
      />
      <JoinButton />
      <Button
        variant="quiet"
        icon={<QrCode aria-hidden="true" />}
        onClick={() => openDialog('here')}
      >
        {peopleHereInWords()}
      </Button>
    </Dialog>
  );
}

export const peopleHereInWords = () => t('peopleHere');

/** The desktop app's window has no such button, because the window does not read invite links from its URL. */
function JoinButton() {
  return (
    !isAgentWindow && (
      <Button variant="quiet" icon={<Link aria-hidden="true" />} onClick={() => openDialog('join')}>
        {t('withLink')}
      </Button>
    )
  );
}

export function JoinDialog(props: { readonly onClose: () => void }) {
  return (
    !isAgentWindow && (
      <Dialog title={t('withLink')} onClose={props.onClose}>
        <JoinForm />
      </Dialog>
    )
  );
}

/** "Add people" in a private chat creates a new pool, because anybody who joined the chat itself could read its messages. */
export function PoolFromChatDialog(props: {
  readonly chat: PoolView;
  readonly onClose: () => void;
}) {
  const { chat, onClose } = props;
  const { rockpool } = useServices();
  const { error, run } = useAction();
  const [isCreated, setIsCreated] = useState(false);
  const invitePartner = async (poolId: Id) => {
    setIsCreated(true);
    const added = await run(() => rockpool.addMember(poolId, chat.chat?.partner.userId ?? ''));
    if (!added.ok) return;
    onClose();
    openNewPool(poolId);
  };
  return (
    <Dialog title={t('newPool')} onClose={onClose}>
      <p>{t('fromChat', { name: poolName(chat) })}</p>
      {error !== undefined && <Failure error={error} />}
      {!isCreated && <CreatePoolForm onCreated={invitePartner} />}
    </Dialog>
  );
}

/** The first screen of a new account: explains pools and creates one. */
export function NoPools() {
  const { ownPool, me } = useView();
  const isListHidden = useMediaQuery(ONE_PANE);
  if (me?.isReadingPools) return <h1 className="soft">{t('reading')}</h1>;
  return (
    <>
      <h1>{t('first.title')}</h1>
      <p className="soft">{t('first.text')}</p>
      {/* The form needs no `onCreated`: a person's only pool opens by itself, and the person may have gone elsewhere by the time that the action ends. */}
      <CreatePoolForm />
      <JoinButton />
      {ownPool !== undefined && (
        <Button
          variant="quiet"
          icon={<MonitorSmartphone aria-hidden="true" />}
          onClick={() => openPool(ownPool.id)}
        >
          {ownPool.unread > 0 ? t('notesUnread', { count: unreadRows(ownPool) }) : t('notes')}
        </Button>
      )}
      {isListHidden && (
        <Button
          variant="quiet"
          icon={<Settings aria-hidden="true" />}
          onClick={() => openDialog(SETTINGS_DIALOG)}
        >
          {t('settings')}
        </Button>
      )}
    </>
  );
}
