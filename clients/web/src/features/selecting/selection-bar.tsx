// The bar that takes the place of the message field while messages are selected.

import type { ActionResult, Id } from '@rockpool/client-core';
import { Copy, Forward, Trash2, X } from 'lucide-react';
import { useEffect, useEffectEvent, useState } from 'react';
import { flushSync } from 'react-dom';
import { places } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { ListProps } from '../../shell/feature.ts';
import { isDialogOpen, isTyping } from '../../shell/focus.ts';
import { forEachPart, partsOf } from '../../shell/message/albums.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import type { Message } from '../../shell/rights.ts';
import { shortcutKeyOf } from '../../shell/shortcuts.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { fileName } from '../../ui/file-name.ts';
import { useAction } from '../../ui/use-action.ts';
import { dateInWords } from '../../ui/words.ts';
import { ForwardDialog } from '../forwarding/forward-dialog.tsx';
import { listed } from './select-box.tsx';
import { type Selection, selection } from './selection.ts';
import { copiedText } from './selection-rules.ts';
import { t } from './texts.ts';
import './selecting.css';

export { SelectBox } from './select-box.tsx';

export function SelectionBar(props: ListProps & { readonly selected: Selection }) {
  const { pool, tell, selected } = props;
  const { allowed } = useMessageContext();
  const [dialog, setDialog] = useState<'forward' | 'retract'>();
  // A message that is deleted or expires meanwhile drops out of the selection.
  const messages = props.messages.filter(({ id }) => selected.ids.has(id));
  const allows = (action: string) =>
    messages.length > 0 && messages.every((it) => allowed(it).some(({ name }) => name === action));
  useEffect(() => {
    listed.ids = props.messages.map(({ id }) => id);
  }, [props.messages]);
  useEffect(() => {
    boxOf(selection.get()?.lastId)?.focus({ preventScroll: true });
    const forget = () => selection.set(undefined);
    const unsubscribe = places.subscribe(forget);
    return () => {
      unsubscribe();
      forget();
    };
  }, []);

  const finish = (words?: string) => {
    const row = boxOf(selected.lastId)?.closest('.entry');
    flushSync(() => selection.set(undefined));
    // The focus returns to the message's menu button, with which selecting began, or else to the list.
    const button = row?.isConnected ? row.querySelector<HTMLElement>('.entry-more button') : null;
    (button ?? document.querySelector<HTMLElement>('.entry-list'))?.focus({ preventScroll: true });
    if (words !== undefined) tell('good', words);
  };
  const copy = async () => {
    const isCopied = await copyText(copiedText(messages.flatMap(partsOf).map(lineOf)));
    if (isCopied) finish(t('copied', { count: messages.length }));
    else tell('bad', t('notCopied'));
  };
  useKeys(({ key, code, ctrlKey, metaKey }) => {
    if (key === 'Escape') return () => finish();
    const copies = shortcutKeyOf({ key, code }) === 'c' && (ctrlKey || metaKey);
    if (copies && messages.length > 0) return copy;
    const deletes = key === 'Delete' || key === 'Backspace';
    return deletes && allows('retract') ? () => setDialog('retract') : undefined;
  });

  const shared = { poolId: pool.id, messages, onDone: finish, onClose: () => setDialog(undefined) };
  return (
    <section className="selection-bar" aria-label={t('bar')}>
      <IconButton label={t('stop')} icon={<X />} onClick={() => finish()} />
      <p role="status">{t('count', { count: messages.length })}</p>
      <IconButton label={t('copy')} icon={<Copy />} disabled={!messages[0]} onClick={copy} />
      <IconButton
        label={t('forward')}
        icon={<Forward />}
        disabled={!allows('forward')}
        onClick={() => setDialog('forward')}
      />
      <IconButton
        label={t('retract')}
        icon={<Trash2 />}
        disabled={!allows('retract')}
        onClick={() => setDialog('retract')}
      />
      {dialog === 'forward' && <ForwardDialog {...shared} />}
      {dialog === 'retract' && <RetractDialog {...shared} />}
    </section>
  );
}

function boxOf(entryId: Id | undefined): HTMLElement | null {
  return document.querySelector(`.select-box input[value="${entryId}"]`);
}

function lineOf(message: Message) {
  return {
    time: dateInWords(message.timeMs, 'shortDayAndTime'),
    name: shownName(message.author),
    text: message.kind === 'text' ? message.text : fileName(message),
  };
}

/** `actionOf` returns what a key does, if anything. Keys that are pressed in a dialog or a text field are ignored. */
function useKeys(actionOf: (event: KeyboardEvent) => (() => unknown) | undefined): void {
  const onKeyDown = useEffectEvent((event: KeyboardEvent) => {
    const isInField = isTyping() && !document.activeElement?.closest('.select-box');
    const action = isInField || isDialogOpen() ? undefined : actionOf(event);
    if (action === undefined) return;
    event.preventDefault();
    action();
  });
  useEffect(() => {
    const listener = (event: KeyboardEvent) => onKeyDown(event);
    document.addEventListener('keydown', listener);
    return () => document.removeEventListener('keydown', listener);
  }, []);
}

function RetractDialog(props: Parameters<typeof ForwardDialog>[0]) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  // The messages are captured once, so that the number in the title does not count down while they are being deleted.
  const [messages] = useState(props.messages);
  const count = messages.length;
  async function retractAll(): Promise<ActionResult> {
    const result = await forEachPart(messages.flatMap(partsOf), (id) =>
      rockpool.retract(props.poolId, id),
    );
    if (result.ok) props.onDone(t('retracted', { count }));
    return result;
  }
  return (
    <Dialog title={t('retract.title', { count })} onClose={props.onClose}>
      <p>{t('retract.effect')}</p>
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button data-first onClick={props.onClose}>
          {t('cancel')}
        </Button>
        <Button variant="danger" busy={busy} onClick={() => run(retractAll)}>
          {t('retract.confirm')}
        </Button>
      </div>
    </Dialog>
  );
}
