// The list above the message field that shows unsent messages and files.

import type { ActionError, MemberView } from '@rockpool/client-core';
import { ERRORS, isErrorCode } from '@rockpool/protocol';
import { Ear, X } from 'lucide-react';
import { useRef } from 'react';
import { fromEngine } from '../../platform/language/language.ts';
import { rich } from '../../platform/language/rich.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { CopyReport } from '../../ui/failure.tsx';
import { isUnexplained } from '../../ui/own-error.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { bytesInWords, listInWords } from '../../ui/words.ts';
import { thenFocusConversation } from '../focus.ts';
import { t as ofMessages } from '../message/texts.ts';
import { ChosenFolder } from './chosen-folder.ts';
import {
  isLost,
  isRecorded,
  ORPHANED_RECORDING,
  type Outbox,
  type Outgoing,
  type OutgoingFile,
} from './outbox.ts';
import { t } from './texts.ts';
import { useFolderWords } from './use-folder.ts';
import './outgoing-list.css';

export function OutgoingList(props: {
  readonly items: readonly Outgoing[];
  readonly outbox: Outbox;
  readonly members: readonly MemberView[];
  /** Sends a recording that was recovered from a closed page. */
  readonly onSendNow: (item: Outgoing) => void;
}) {
  return (
    <ul className="outgoing" aria-label={t('outgoing')}>
      {props.items.map((item) => {
        const together = props.items.filter((other) => sharesRowWith(item, other));
        if (together.length <= (isLost(item) ? 1 : 0))
          return <OutgoingItem key={item.id} item={item} {...props} />;
        const Row = isLost(item) ? LostFiles : OutgoingBatch;
        // The row is keyed by the batch's last file, which stays longest, so that the row and its focused button stay
        // mounted.
        return (
          item === together.at(-1) && <Row key={item.id} items={together} outbox={props.outbox} />
        );
      })}
    </ul>
  );
}

/** A batch has one row for its pending files, and one for those lost in a reload. Other failed files get their own. */
function sharesRowWith(item: Outgoing, other: Outgoing): other is OutgoingFile {
  if (item.kind !== 'file' || other.kind !== 'file') return false;
  if ((item.error || other.error) && !(isLost(item) && isLost(other))) return false;
  return item.batch === other.batch && item.batch.count > 1;
}

/** Shows one progress bar for files that were sent together. `items` are the files that remain to be sent. */
function OutgoingBatch(props: {
  readonly items: readonly OutgoingFile[];
  readonly outbox: Outbox;
}) {
  const { items, outbox } = props;
  const count = items[0]?.batch.count ?? 0;
  const { shareShrunk, shareRead = 0 } = items[0] ?? {};
  const done = count - items.length;
  const name = t('several', { count });
  return (
    <li className="outgoing-item small">
      <div className="outgoing-words">
        <p className="soft">
          {t('preparingSeveral', { place: done + 1, count })}
          {shareShrunk !== undefined && ` · ${t('shrinking')}`}
        </p>
        <ProgressBar
          label={t('preparingNamed', { name })}
          value={done + (shareShrunk ?? shareRead)}
          max={count}
        />
      </div>
      <IconButton
        label={t('cancelNamed', { name })}
        icon={<X />}
        onClick={thenFocusConversation(() => items.forEach(outbox.drop))}
      />
    </li>
  );
}

function LostFiles(props: { readonly items: readonly OutgoingFile[]; readonly outbox: Outbox }) {
  const { items, outbox } = props;
  return (
    <li className="outgoing-item small" data-failed>
      <div className="outgoing-words">
        <details>
          <summary className="outgoing-name">{t('several', { count: items.length })}</summary>
          <p dir="auto">{listInWords(items.map(({ file }) => file.name))}</p>
        </details>
        <p role="alert">
          {t('notSent')} {t('interrupted.message')}
        </p>
      </div>
      <ChooseAgain {...props} />
      <IconButton
        label={t('remove')}
        icon={<X />}
        onClick={thenFocusConversation(() => items.forEach(outbox.drop))}
      />
    </li>
  );
}

function OutgoingItem(props: {
  readonly item: Outgoing;
  readonly outbox: Outbox;
  readonly members: readonly MemberView[];
  readonly onSendNow: (item: Outgoing) => void;
}) {
  const { item, outbox, onSendNow } = props;
  const reader = props.members.find(({ userId }) => userId === item.options?.whisperTo);
  const isLeft = item.error === ORPHANED_RECORDING;
  const given = item.kind === 'text' ? item.text : item.file.name;
  const name = isRecorded(item) ? ofMessages('voiceMessage') : given;
  return (
    <li className="outgoing-item small" data-failed={item.error !== undefined}>
      {item.options?.whisperTo !== undefined && <Ear role="img" aria-label={t('whisper.label')} />}
      <div className="outgoing-words">
        <p className="outgoing-name" dir="auto">
          {name}
        </p>
        {item.error && reader && <p>{rich(t, 'whisper.to', { name: shownName(reader) })}</p>}
        {item.error !== undefined ? (
          <p role="alert">
            {t('notSent')} {fromEngine(item.error, 'message')} {fromEngine(item.error, 'remedy')}
          </p>
        ) : item.kind === 'text' ? (
          <p className="soft">{t('sending')}</p>
        ) : item.file instanceof ChosenFolder && item.shareRead === 0 ? (
          <Listing folder={item.file} />
        ) : (
          <>
            <p className="soft">
              {item.shareShrunk !== undefined
                ? t('shrinking')
                : t('preparing', {
                    part: bytesInWords(item.shareRead * item.file.size),
                    size: bytesInWords(item.file.size),
                  })}
            </p>
            <ProgressBar
              label={t('preparingNamed', { name })}
              value={item.shareShrunk ?? item.shareRead}
              max={1}
            />
          </>
        )}
        {item.error !== undefined && isUnexplained(item.error) && <CopyReport />}
      </div>
      {item.error?.code === 'FILE_CHANGED'
        ? item.kind === 'file' &&
          item.file instanceof File && <ChooseAgain items={[item]} outbox={outbox} />
        : item.error !== undefined &&
          mayWorkLater(item.error) && (
            <Button
              onClick={thenFocusConversation(() => (isLeft ? onSendNow : outbox.retry)(item))}
            >
              {t(isLeft ? 'sendNow' : 'tryAgain')}
            </Button>
          )}
      {(item.error !== undefined || item.kind === 'file') && (
        <IconButton
          label={item.error === undefined ? t('cancelNamed', { name }) : t('remove')}
          icon={<X />}
          onClick={thenFocusConversation(() => outbox.drop(item))}
        />
      )}
    </li>
  );
}

function Listing({ folder }: { readonly folder: ChosenFolder }) {
  return <p className="soft">{useFolderWords(folder)}</p>;
}

/** Browsers refuse to read a file that changed after it was chosen, until it is chosen again. */
function ChooseAgain(props: { readonly items: readonly OutgoingFile[]; readonly outbox: Outbox }) {
  const { items, outbox } = props;
  const picker = useRef<HTMLInputElement>(null);
  const send = (files: readonly File[]) => {
    const [first] = items;
    if (first === undefined || files.length === 0) return;
    // If the person chooses only some of the files again, the other files stay listed.
    const isChosen = ({ file }: OutgoingFile) => files.some(({ name }) => name === file.name);
    (files.length < items.length ? items.filter(isChosen) : items).forEach(outbox.drop);
    const { whisperTo, replyTo } = first.options ?? {};
    outbox.sendFiles({ poolId: first.poolId, whisperTo, replyTo }, files, first.batch);
  };
  return (
    <>
      <input
        ref={picker}
        type="file"
        hidden
        multiple={items.length > 1}
        onChange={(event) => send([...(event.target.files ?? [])])}
      />
      <Button onClick={() => picker.current?.click()}>
        {t(items.length > 1 ? 'chooseSeveralAgain' : 'chooseAgain')}
      </Button>
    </>
  );
}

function mayWorkLater({ code, isFinal }: ActionError): boolean {
  return !isFinal && (!isErrorCode(code) || ERRORS[code].retry !== 'never');
}
