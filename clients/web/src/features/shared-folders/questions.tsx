// The questions that a shared folder asks the person, and the confirmations of steps that cannot easily be undone.

import type { FolderDetails } from '@rockpool/client-core/window';
import { useState } from 'react';
import { openDialog } from '../../platform/place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { bytesInWords, withCommas } from '../../ui/words.ts';
import { FolderNotice, Lead } from './parts.tsx';
import { OVERVIEW, type ScreenProps } from './screen.ts';
import { BIN_SIZES } from './tabs.tsx';
import { t } from './texts.ts';
import { useRequest } from './use-agent.tsx';
import { nameOf, reasonInWords } from './words.ts';

const NAMES_SHOWN = 3;

export function Question(props: ScreenProps & { readonly details: FolderDetails | undefined }) {
  const { id, here } = props.folder;
  const { question, directory, failure: reason = '' } = here;
  const { request, busy, failure } = useRequest();
  if (question === undefined) return null;
  if (question === 'diskFull') {
    const needed = here.neededBytes > 0 && t('needed', { size: bytesInWords(here.neededBytes) });
    return <FolderNotice text={[t('question.diskFull'), needed].filter(Boolean).join(' ')} />;
  }
  if (question === 'failed')
    return <FolderNotice text={t('question.failed', { reason: reasonInWords(reason) })} />;
  const find = async () => {
    const chosen = await request('choose', { kind: 'directory', title: t('find') });
    const choice = chosen.ok ? chosen.value[0]?.id : undefined;
    if (choice !== undefined) await request('findFolder', { folder: id, choice });
  };
  const { files = 0, names = [] } = props.details?.heldBack ?? {};
  const some = withCommas(names.slice(0, NAMES_SHOWN).map(nameOf));
  const freeBytes = props.details?.bin.bytesMax ?? 0;
  const moreSpace = BIN_SIZES.find((it) => it > freeBytes) ?? 2 * freeBytes;
  const lost = question === 'emptied' && files > 0 && t('lost', { count: files, names: some });
  return (
    <>
      <FolderNotice
        text={[t(`question.${question}`, { directory }), lost].filter(Boolean).join(' ')}
      >
        {question === 'binFull' ? (
          <Button
            variant="primary"
            busy={busy || props.details === undefined}
            onClick={() => request('setFolderBin', { folder: id, bytes: moreSpace })}
          >
            {t('moreRoom', { size: bytesInWords(moreSpace) })}
          </Button>
        ) : (
          <Button
            variant={question === 'missing' ? 'plain' : 'primary'}
            busy={busy}
            onClick={() => request('answerFolder', { folder: id, question, how: 'fetch' })}
          >
            {t(`fetch.${question}`)}
          </Button>
        )}
        {question === 'missing' ? (
          <Button busy={busy} onClick={find}>
            {t('find')}
          </Button>
        ) : (
          <Button busy={busy} onClick={() => props.show({ name: 'send' })}>
            {t(`send.${question}`)}
          </Button>
        )}
      </FolderNotice>
      {failure}
    </>
  );
}

export function Confirm(props: ScreenProps & { readonly what: 'send' | 'giveUp' | 'leave' }) {
  const { folder, show, what } = props;
  const { directory, hasSecondCopy } = folder.here;
  // The answer applies to the question that the person has read, even if the folder has a different question by then.
  const [question = 'emptied'] = useState(folder.here.question);
  const { request, busy, failure } = useRequest();
  const of = { folder: folder.id };
  const confirm = async () => {
    const done = await (what === 'send'
      ? request('answerFolder', { ...of, question, how: 'send' })
      : request(what === 'leave' ? 'leaveFolder' : 'giveUpInFolder', of));
    if (!done.ok) return;
    if (what === 'leave') openDialog('shared-folders');
    else show(OVERVIEW);
  };
  const subject = what === 'send' && question === 'binFull' ? 'delete' : what;
  return (
    <>
      <Lead>{t(`effect.${subject}`, { name: folder.name, directory })}</Lead>
      {what === 'send' && question === 'setBack' && <Caution>{t('undoesWork')}</Caution>}
      {what === 'leave' && !hasSecondCopy && <Caution>{t('onlyCopy')}</Caution>}
      {failure}
      <div className="dialog-actions">
        <Button onClick={() => show(OVERVIEW)}>{t('cancel')}</Button>
        <Button variant="danger" busy={busy} onClick={confirm}>
          {t(`confirm.${subject}`)}
        </Button>
      </div>
    </>
  );
}
