// Lists the files that could be lost for everybody if this device deleted them. Such files are deleted only after the
// person has had a chance to save them.

import type { ActionResult, Id, PoolView, StorageView } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import english from '../../../messages/en/storage.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { useAwake } from '../../platform/use-awake.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { fileName } from '../../ui/file-name.ts';
import { Phrases } from '../../ui/phrases.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { useAction } from '../../ui/use-action.ts';
import { bytesInWords, dateInWords } from '../../ui/words.ts';
import { filesBackupInWords } from '../backup/files.ts';
import { SaveFiles } from '../files/save-files.tsx';
import { type Copy, copiesToFree, inPools } from './choose-copies.ts';
import './storage.css';

const t = texts('storage', english);

/** The banner stays below the list of pools until the person has freed space or raised the limit. */
export function StorageFullBanner() {
  const { storageExcessBytes, isStorageFull } = useView().me ?? {};
  if (storageExcessBytes === undefined) return null;
  return (
    <Banner topic="storageFull">
      <section className="storage-full" aria-label={t('title')}>
        <p className="small">{t(isStorageFull ? 'note.stopped' : 'note.over')}</p>
        <Button variant="quiet" onClick={() => openDialog('storage')}>
          {t('note.action')}
        </Button>
      </section>
    </Banner>
  );
}

interface Props {
  readonly storage: StorageView;
  readonly pools: readonly PoolView[];
  onFreed(bytes: number): void;
}

export function LastCopies(props: Props) {
  const { onlyHereFiles = 0, onlyHereBytes = 0, lastCopyBytes = 0 } = props.storage;
  const [isOpen, setOpen] = useState(false);
  if (onlyHereFiles === 0 && lastCopyBytes === 0) return null;
  const onFreed = (bytes: number) => {
    setOpen(false);
    props.onFreed(bytes);
  };
  return (
    <section className="dialog-choice storage-last">
      <h3>{t('last.title')}</h3>
      {onlyHereFiles > 0 && (
        <p>{t('last.onlyHere', { count: onlyHereFiles, size: bytesInWords(onlyHereBytes) })}</p>
      )}
      {lastCopyBytes > 0 && (
        <p className="soft small">{t('last.hint', { size: bytesInWords(lastCopyBytes) })}</p>
      )}
      {isOpen ? (
        <ReadCopies {...props} onFreed={onFreed} />
      ) : (
        <Button onClick={() => setOpen(true)}>{t('last.show')}</Button>
      )}
    </section>
  );
}

/** Reads the list only once, so that it does not change while the person is choosing. */
function ReadCopies(props: Props) {
  const { rockpool } = useServices();
  const [read, setRead] = useState<Awaited<ReturnType<typeof rockpool.lastCopies>>>();
  useEffect(() => void rockpool.lastCopies().then(setRead), [rockpool]);
  useAwake(...(read?.ok ? read.value.map(({ poolId }) => poolId) : []));
  if (read === undefined) return null;
  if (!read.ok) return <Failure error={read.error} />;
  return <Choice {...props} copies={inPools(read.value, props.pools)} />;
}

function Choice({ copies, storage, onFreed }: Props & { readonly copies: readonly Copy[] }) {
  const { rockpool } = useServices();
  const [ids, setIds] = useState(() => copiesToFree(copies, storage));
  const [step, setStep] = useState<'saving' | 'asking'>();
  const { busy, error, run } = useAction();
  const chosen = copies.filter(({ entryId }) => ids.has(entryId));
  const unneeded = chosen.filter(({ isNeeded }) => !isNeeded);
  const choose = (to: Iterable<Id>) => {
    setIds(new Set(to));
    setStep(undefined);
  };
  const toggle = (id: Id) =>
    choose(ids.has(id) ? [...ids].filter((it) => it !== id) : [...ids, id]);
  const remove = async (): Promise<ActionResult> => {
    for (const { pool, entryId } of unneeded) {
      const removed = await rockpool.deleteFileHere(pool.id, entryId);
      if (!removed.ok) return removed;
    }
    onFreed(unneeded.reduce((sum, { size }) => sum + size, 0));
    return { ok: true, value: undefined };
  };
  const poolOf = new Map(chosen.map(({ entryId, pool }) => [entryId, pool.id]));
  const isAll = chosen.length === copies.length;
  return (
    <>
      <Button
        variant="quiet"
        autoFocus
        onClick={() => choose(isAll ? [] : copies.map((it) => it.entryId))}
      >
        {t(isAll ? 'last.none' : 'last.all')}
      </Button>
      <fieldset className="storage-copies" disabled={busy}>
        <legend className="visually-hidden">{t('last.title')}</legend>
        {copies.map((copy) => (
          <Row key={copy.entryId} copy={copy} isChosen={ids.has(copy.entryId)} toggle={toggle} />
        ))}
      </fieldset>
      {error !== undefined && <Failure error={error} />}
      {step === 'asking' && (
        <div role="alert" tabIndex={-1} ref={takeFocus}>
          <Caution>
            {t('last.question', { count: unneeded.length })} {filesBackupInWords(unneeded)}
          </Caution>
        </div>
      )}
      <div className="dialog-actions">
        <Button variant="primary" disabled={chosen.length === 0} onClick={() => setStep('saving')}>
          {t('last.save', { count: chosen.length })}
        </Button>
        {step === 'asking' ? (
          <Button key="confirm" variant="danger" busy={busy} onClick={() => run(remove)}>
            {t('last.confirm', { count: unneeded.length })}
          </Button>
        ) : (
          <Button disabled={unneeded.length === 0} onClick={() => setStep('asking')}>
            {t('last.delete')}
          </Button>
        )}
      </div>
      {step === 'saving' && (
        <SaveFiles
          files={chosen.map(({ entry }) => entry)}
          poolId={(entryId) => poolOf.get(entryId) ?? ''}
          onClose={() => setStep(undefined)}
        />
      )}
    </>
  );
}

/**
 * Focuses the text of the confirmation. The button that had the focus is gone, and a second key press must not hit the
 * button that deletes.
 */
function takeFocus(question: HTMLElement | null): void {
  question?.focus();
  question?.nextElementSibling?.scrollIntoView({ block: 'nearest' });
}

function Row(props: { readonly copy: Copy; readonly isChosen: boolean; toggle(id: Id): void }) {
  const { entry, pool, size, isOnlyHere, isNeeded } = props.copy;
  const facts = [bytesInWords(size), poolName(pool), dateInWords(entry.timeMs, 'dayAndYear')];
  if (isOnlyHere) facts.push(t('last.markOnlyHere'));
  if (isNeeded) facts.push(t('last.markStays'));
  return (
    <label>
      <input type="checkbox" checked={props.isChosen} onChange={() => props.toggle(entry.id)} />
      <span>
        <bdi>{fileName(entry)}</bdi>
        <span className="soft small">
          <Phrases text={facts.join(' · ')} />
        </span>
      </span>
    </label>
  );
}
