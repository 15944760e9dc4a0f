// Runs the agent's long operations from its window, with progress and cancellation, and remembers what the agent has
// saved.

import type { ActionError, ActionResult } from '@rockpool/client-core';
import type { AskAgent, Chosen, OnProgress } from '@rockpool/client-core/window';
import { useEffect, useRef, useState } from 'react';
import english from '../../../messages/en/computer.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import { Observable } from '../../ui/observable.ts';
import { pageError } from '../../ui/own-error.ts';
import { useAction } from '../../ui/use-action.ts';

export const t = texts('computer', english);

/** The file or folder that the agent saved last, until the person dismisses the banner. */
export const lastSaved = new Observable<Chosen | undefined>(undefined);

/** The page's texts for the agent's common errors. The agent's own advice refers to the command line. */
const FAILURES = {
  SAVE_FULL: 'diskFull',
  SAVE_FAILED: 'notSaved',
  SEND_UNREADABLE: 'unreadable',
  SEND_CHANGED: 'unreadable',
  IMPORT_UNREADABLE: 'unreadable',
  WINDOW_NO_CHOOSER: 'noChooser',
  FILE_MANAGER_MISSING: 'noFileManager',
  NEARBY_NOBODY: 'unreachable',
  NEARBY_UNREACHABLE: 'unreachable',
  NEARBY_OWN_ONLY: 'ownOnly',
  NEARBY_BUSY: 'ownOnly',
  NEARBY_DECLINED: 'declined',
  NEARBY_PAUSED: 'paused',
  NEARBY_BROKEN: 'broken',
  NEARBY_NOT_SAVED: 'broken',
} as const;

export function withTranslatedError<T>(result: ActionResult<T>): ActionResult<T> {
  if (result.ok || !Object.hasOwn(FAILURES, result.error.code)) return result;
  const name = FAILURES[result.error.code as keyof typeof FAILURES];
  return { ok: false, error: pageError(t, name) };
}

const isCancelled = ({ code }: ActionError) => String(code) === 'WINDOW_CANCELLED';

/** Only components in the agent's window may use this hook. */
export function useAgent(): AskAgent {
  const { askAgent } = useServices();
  if (askAgent === undefined) throw new Error('only a window has an agent');
  return askAgent;
}

/** Unmounting the component cancels the work. */
export function useAgentWork() {
  const { busy, error, run } = useAction();
  const [progress, setProgress] = useState<{ readonly value: number; readonly max: number }>();
  const cancelled = useRef(new AbortController());
  useEffect(() => () => cancelled.current.abort(), []);
  function start<T>(work: (onProgress: OnProgress) => Promise<ActionResult<T>>) {
    const { signal } = Object.assign(cancelled, { current: new AbortController() }).current;
    const onProgress: OnProgress = (value, max) => {
      signal.throwIfAborted();
      setProgress({ value, max });
    };
    return run(async () => withTranslatedError(await work(onProgress))).finally(() =>
      setProgress(undefined),
    );
  }
  const cancel = () => cancelled.current.abort();
  return { busy, progress, start, cancel, error: error && !isCancelled(error) ? error : undefined };
}

/** Resolves to the name under which the file was saved, or to undefined if the person cancelled. */
export async function saveByAgent(
  askAgent: AskAgent,
  file: { readonly poolId: string; readonly entryId: string },
  { signal, onBytes }: { readonly signal?: AbortSignal; onBytes?(bytes: number): void } = {},
): Promise<ActionResult<string | undefined>> {
  const onProgress: OnProgress = (bytes) => {
    signal?.throwIfAborted();
    onBytes?.(bytes);
  };
  const saved = withTranslatedError(await askAgent('save', { ...file, onProgress }));
  if (!saved.ok) return isCancelled(saved.error) ? { ok: true, value: undefined } : saved;
  lastSaved.set(saved.value);
  return { ok: true, value: saved.value.name };
}
