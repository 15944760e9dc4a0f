// Adds chosen files to a shared folder. The files that need no confirmation are added before any question is asked,
// because the person may lock the phone at any time.

import type { ActionResult, Id, Rockpool } from '@rockpool/client-core';
import { Plus } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { fileSource } from '../../../platform/adapters/file-source.ts';
import { useServices } from '../../../platform/services.ts';
import { askAboutLocation } from '../../../shell/location/open-questions.ts';
import { filesWithPossibleLocation, fileToSend } from '../../../shell/location/photo-location.ts';
import { Button } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { ProgressBar } from '../../../ui/progress-bar.tsx';
import { Step } from '../../../ui/step.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { useLeaveGuard } from '../../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../../ui/use-wake-lock.ts';
import { Lead } from '../parts.tsx';
import { t as common } from '../texts.ts';
import { storeNames } from '../unadded-files.ts';
import { t } from './texts.ts';

type Answer = 'replace' | 'keepBoth' | undefined;

interface Target {
  readonly poolId: Id;
  readonly folder: Id;
  readonly directory: string;
}

interface AddCallbacks {
  onDone(file: File, isThere: boolean): void;
  ask(taken: readonly File[]): Promise<Answer>;
}

async function addAll(
  rockpool: Rockpool,
  { poolId, folder, directory }: Target,
  files: readonly File[],
  { onDone, ask }: AddCallbacks,
): Promise<ActionResult> {
  const ends = await storeNames(rockpool, poolId, folder, files);
  const [unsure, taken, names]: [File[], File[], Set<string>] = [[], [], new Set()];
  const add = async (some: readonly File[], answer?: Answer): Promise<ActionResult> => {
    for (const file of some) {
      if (!unsure.includes(file) && (await filesWithPossibleLocation([file])).length > 0) {
        unsure.push(file);
        continue;
      }
      // A phone may give all chosen photos the same name, so a repeated name keeps both files instead of replacing one.
      const name = file.name.toLowerCase();
      const ifTaken = answer ?? (names.has(name) ? 'keepBoth' : 'refuse');
      names.add(name);
      const source = fileSource(await fileToSend(file));
      const added = await rockpool.addToFolder(
        poolId,
        folder,
        directory,
        source,
        file.lastModified,
        ifTaken,
      );
      if (added.ok) {
        await ends[files.indexOf(file)]?.();
        onDone(file, added.value === 'isThere');
      } else if (added.error.code === 'FOLDER_NAME_TAKEN') taken.push(file);
      else return added;
    }
    return { ok: true, value: undefined };
  };
  let added = await add(files);
  if (added.ok && unsure.length > 0 && (await askAboutLocation(unsure))) added = await add(unsure);
  const answer = added.ok && taken.length > 0 ? await ask(taken) : undefined;
  if (answer) added = await add(taken, answer);
  // Forgets the stored names of the files that were not added, so that the next page load does not report them as
  // missing. The person has declined them, or sees the failure.
  await Promise.all(ends.map((end) => end()));
  return added;
}

interface Question {
  readonly taken: readonly File[];
  answer(answer: Answer): void;
}

/** Adds files and tracks the progress. The whole dialog holds this state, so that opening a file does not stop it. */
export function useAdding() {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [progress, setProgress] = useState({ value: 0, max: 0 });
  const [there, setThere] = useState<readonly File[]>([]);
  const [question, setQuestion] = useState<Question>();
  const isShown = useRef(true);
  useEffect(() => {
    isShown.current = true;
    return () => {
      isShown.current = false;
    };
  }, []);
  // If the dialog closes while it asks whether to replace files, the question counts as cancelled.
  useEffect(() => () => question?.answer(undefined), [question]);
  useLeaveGuard(busy);
  useWakeLock(busy);
  const add = (target: Target, files: readonly File[]) => {
    setProgress({ value: 0, max: files.length });
    setThere([]);
    const reports: AddCallbacks = {
      onDone(file, isThere) {
        setProgress(({ value, max }) => ({ value: value + 1, max }));
        if (isThere) setThere((before) => [...before, file]);
      },
      async ask(taken) {
        // Nobody can be asked once the dialog is closed, so both files are kept, which loses nothing.
        if (!isShown.current) return 'keepBoth';
        const answered = await new Promise<Answer>((answer) => setQuestion({ taken, answer }));
        setQuestion(undefined);
        return answered;
      },
    };
    void run(() => addAll(rockpool, target, files, reports));
  };
  return { busy, error, progress, there, question, add };
}

export type Adding = ReturnType<typeof useAdding>;

const named = (files: readonly File[]) => ({
  name: files[0]?.name ?? '',
  others: files.length - 1,
});

/** Asks whether to replace a file or keep both. There is no default, because two photos may share a name by chance. */
export function ReplaceQuestion({
  taken,
  answer,
  isBackedUp,
}: Question & { readonly isBackedUp: boolean }) {
  return (
    <Dialog title={t('taken.title')} onClose={() => answer(undefined)}>
      <Step>
        <Lead>{t('taken', named(taken))}</Lead>
        <p className="soft small">{t(isBackedUp ? 'taken.kept' : 'taken.onComputer')}</p>
        <div className="dialog-actions">
          <Button onClick={() => answer('keepBoth')}>{common('keepBoth')}</Button>
          <Button onClick={() => answer('replace')}>{t('replace')}</Button>
        </div>
      </Step>
    </Dialog>
  );
}

export function AddFiles(props: {
  readonly target: Target;
  readonly adding: Adding;
  /** Further buttons, which are shown beside the button for adding. */
  readonly children: ReactNode;
}) {
  const { busy, error, progress, there, add } = props.adding;
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <input
        ref={input}
        type="file"
        multiple
        hidden
        onChange={({ target }) => {
          const files = [...(target.files ?? [])];
          target.value = '';
          add(props.target, files);
        }}
      />
      <div className="synced-actions">
        <Button
          variant="primary"
          icon={<Plus aria-hidden="true" />}
          busy={busy}
          onClick={() => input.current?.click()}
        >
          {t('add')}
        </Button>
        {props.children}
      </div>
      {busy && <ProgressBar label={t('adding')} {...progress} />}
      <div role="status" className="synced-status">
        {there.length > 0 && <p className="soft">{t('isThere', named(there))}</p>}
      </div>
      {error && <Failure error={error} />}
      {error && progress.max > 1 && (
        <p>{t('addedSome', { count: progress.value, total: progress.max })}</p>
      )}
    </>
  );
}
