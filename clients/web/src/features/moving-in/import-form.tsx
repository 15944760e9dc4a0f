// The form that picks a WhatsApp export, previews its contents, and imports it.

import type { ActionError, ActionResult, PoolView } from '@rockpool/client-core';
import {
  type ChatExport,
  checkPool,
  type DateOrder,
  IMPORTED_NAME_CHARACTERS_MAX,
  ImportRefused,
  importChat,
  prepareImport,
  previewOf,
  readExport,
  titleOf,
} from '@rockpool/client-core/moving-in';
import { useEffect, useMemo, useRef, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { pageError } from '../../ui/own-error.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { bytesInWords, dateInWords } from '../../ui/words.ts';
import { zipFile } from '../files/save-zip.ts';
import { streamReader } from '../files/stream-reader.ts';
import { sharedExport } from './shared-export.tsx';
import { t } from './texts.ts';

/** Only this many of the most active people can be renamed, because thousands of fields would stall the page. */
const PEOPLE_LISTED_MAX = 1024;

const REFUSALS = {
  foreign: pageError(t, 'foreign'),
  encoding: pageError(t, 'encoding'),
  damaged: pageError(t, 'damaged'),
  tooLarge: pageError(t, 'tooLarge'),
  timeLimit: pageError(t, 'timeLimit'),
  notOwner: pageError(t, 'notOwner'),
};

const CANCELLED = pageError(t, 'cancelled');

interface Props {
  readonly pool: PoolView;
  readonly onClose: () => void;
}

const dayOf = (time: string) => dateInWords(Date.parse(time), 'dayAndYear');

export function ImportForm(props: Props) {
  const { busy, error, run } = useAction();
  const [chat, setChat] = useState<ChatExport>();
  const [progress, onProgress] = useProgress();
  const input = useRef<HTMLInputElement>(null);
  const choose = async (file: File) => {
    const open = async () => streamReader(file.stream());
    const unzip = async () => (await zipFile.load()).readZip(file, { checkCrc32: true });
    const read = await run(async () => {
      // The ZIP library is loaded first, so that a failure to load it is not reported as a damaged export.
      await zipFile.load();
      return asResult(readExport({ path: file.name, size: file.size, open }, unzip, onProgress));
    });
    if (read.ok) setChat(read.value);
  };
  useEffect(() => {
    const { file } = sharedExport;
    sharedExport.file = undefined;
    if (file !== undefined && !props.pool.rules?.keptDays) void choose(file);
  });
  if (chat !== undefined) return <Preview {...props} chat={chat} />;
  if (props.pool.rules?.keptDays) return <Failure error={REFUSALS.timeLimit} />;
  return (
    <>
      <p>{t('lead')}</p>
      {busy && <ProgressBar label={t('reading')} value={progress} max={100} />}
      {error !== undefined && <Failure error={error} />}
      <input
        ref={input}
        type="file"
        hidden
        accept=".zip,.txt"
        aria-label={t('choose')}
        onChange={({ currentTarget }) => {
          const [file] = currentTarget.files ?? [];
          currentTarget.value = '';
          if (file !== undefined) void choose(file);
        }}
      />
      <div className="dialog-actions">
        <Button variant="primary" busy={busy} onClick={() => input.current?.click()}>
          {t('choose')}
        </Button>
      </div>
    </>
  );
}

function Preview({ chat, ...props }: Props & { readonly chat: ChatExport }) {
  const [order, setOrder] = useState<DateOrder | ''>(chat.mustAsk ? '' : chat.orders[0]);
  const [names, setNames] = useState<ReadonlyMap<string, string>>(new Map());
  const messages = useMemo(() => chat.messages(order || chat.orders[0]), [chat, order]);
  const facts = useMemo(() => previewOf(chat, messages), [chat, messages]);
  const orders = useMemo(() => orderChoices(chat), [chat]);
  const [title, setTitle] = useState<string>();
  const { busy, error, progress, start, cancel } = useImport(props);
  const [first, last] = [dayOf(facts.first), dayOf(facts.last)];
  return (
    <>
      {orders.length > 0 && (
        <SelectField<DateOrder | ''>
          label={t('order')}
          value={order}
          options={order === '' ? [{ value: '', text: t('order.open') }, ...orders] : orders}
          onChoose={setOrder}
        />
      )}
      <p role="status" ref={ignoreTapsOutside}>
        {order !== '' && t('summary', { count: facts.messages, first, last })}{' '}
        {facts.files > 0 && t('files', { count: facts.files, size: bytesInWords(facts.bytes) })}{' '}
        {facts.missingFiles > 0 && t('missing', { count: facts.missingFiles })}
      </p>
      <p className="soft small">{t('names')}</p>
      {facts.people.slice(0, PEOPLE_LISTED_MAX).map(({ name, messages: count }) => (
        <TextField
          key={name}
          label={t('person', { name, count })}
          dir="auto"
          maxLength={IMPORTED_NAME_CHARACTERS_MAX}
          readOnly={busy}
          value={names.get(name) ?? name}
          onChange={({ target }) => setNames(new Map(names).set(name, target.value))}
        />
      ))}
      <TextField
        label={t('titleField')}
        dir="auto"
        readOnly={busy}
        value={title ?? titleOf(chat, facts.people, names)}
        onChange={({ target }) => setTitle(target.value)}
      />
      <Caution>{t(props.pool.rules?.history === 'sinceJoining' ? 'hidden' : 'visible')}</Caution>
      {error !== undefined && <Failure error={error} />}
      {/* The hidden progress bar keeps its space, so that the Import button does not move away under a second tap. */}
      <div role="status" style={{ visibility: busy ? 'visible' : 'hidden' }}>
        <ProgressBar label={t('importing')} value={progress} max={100} />
        <p>{t('importing')}</p>
      </div>
      <div className="dialog-actions">
        {/* Cancel only stops a running import, so that a second tap cannot close the form and lose the typed names. */}
        <Button aria-disabled={!busy} onClick={cancel}>
          {t('cancel')}
        </Button>
        <Button
          variant="primary"
          busy={busy}
          disabled={order === ''}
          onClick={() => start(chat, { messages, names, title })}
        >
          {t('start')}
        </Button>
      </div>
    </>
  );
}

/** Taps outside the dialog must not close it, because a stray tap would lose the typed names, or cancel the import. */
function ignoreTapsOutside(inside: HTMLElement | null): void {
  inside?.closest('dialog')?.setAttribute('closedby', 'closerequest');
}

/** Returns the possible orders of day and month. Each option shows the first and last date that the order would give. */
function orderChoices(chat: ChatExport) {
  if (chat.orders.length === 1) return [];
  return chat.orders.map((value) => {
    const { first, last } = previewOf(chat, chat.messages(value));
    return { value, text: t(`order.${value}`, { first: dayOf(first), last: dayOf(last) }) };
  });
}

/** The progress is kept in whole percent, so that the page is not rendered again for each slice that is read. */
function useProgress() {
  const [percent, setPercent] = useState(0);
  const report = (bytes: number, size: number) =>
    setPercent(Math.floor((100 * bytes) / Math.max(1, size)));
  return [percent, report] as const;
}

class Failed extends Error {
  readonly error: ActionError;

  constructor(error: ActionError) {
    super(error.code);
    this.error = error;
  }
}

function unwrap<T>(result: ActionResult<T>): T {
  if (!result.ok) throw new Failed(result.error);
  return result.value;
}

async function asResult<T>(work: Promise<T>): Promise<ActionResult<T>> {
  try {
    return { ok: true, value: await work };
  } catch (cause) {
    if (cause instanceof ImportRefused) return { ok: false, error: REFUSALS[cause.reason] };
    if (cause instanceof Failed) return { ok: false, error: cause.error };
    throw cause;
  }
}

/** Closing the dialog cancels the import. */
function useImport({ pool, onClose }: Props) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [progress, onProgress] = useProgress();
  const running = useRef<AbortController>(undefined);
  const isOpen = useRef(true);
  useEffect(() => {
    isOpen.current = true;
    return () => {
      isOpen.current = false;
      running.current?.abort();
    };
  }, []);
  useLeaveGuard(busy);
  useWakeLock(busy);
  type Choices = Parameters<typeof prepareImport>[1];
  const importNow = async (chat: ChatExport, choices: Choices) => {
    running.current = new AbortController();
    const { signal } = running.current;
    checkPool({ role: pool.role, keptDays: pool.rules?.keptDays ?? 0 });
    try {
      await importChat(await prepareImport(chat, choices), {
        offer: async (file) =>
          unwrap(await rockpool.offerFile(pool.id, file, { once: true, isUnpushed: true })),
        retract: async (entryId) => unwrap(await rockpool.retract(pool.id, entryId)),
        onProgress(bytes, size) {
          signal.throwIfAborted();
          onProgress(bytes, size);
        },
      });
    } catch (cause) {
      throw cause === signal.reason ? new Failed(CANCELLED) : cause;
    }
    if (isOpen.current) onClose();
  };
  const start = (chat: ChatExport, choices: Choices) =>
    run(() => asResult(importNow(chat, choices)));
  return { busy, error, progress, start, cancel: () => running.current?.abort() };
}
