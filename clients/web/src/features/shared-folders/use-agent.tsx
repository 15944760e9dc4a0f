// The hooks through which the screens of shared folders query the agent.

import type {
  AskAgent,
  FolderListing,
  FolderLists,
  FolderPage,
  FolderSummary,
} from '@rockpool/client-core/window';
import { useEffect, useRef, useState } from 'react';
import { Failure } from '../../ui/failure.tsx';
import { Observable, useObservable } from '../../ui/observable.ts';
import { useAction } from '../../ui/use-action.ts';
import { useAgent } from '../window/agent-work.ts';
import { type Listed, useRowCount } from './parts.tsx';
import { errorInWords } from './words.ts';

const RETRY_MS = 1_000;
/** An open list checks at this interval whether its folder has changed. */
const POLL_MS = 250;
/** The pause before a list is requested again is at least the agent's last response time multiplied by this. */
const POLL_PAUSE_FACTOR = 4;

export type JoinedFolder = FolderSummary & Required<Pick<FolderSummary, 'here'>>;

const summaries = new Observable<readonly FolderSummary[] | undefined>(undefined);

/** Returns undefined until the agent has answered. */
export function useFolders(): readonly FolderSummary[] | undefined {
  return useObservable(summaries);
}

/** Keeps `useFolders` up to date. A single component that is always on the page calls this hook. */
export function useFollowFolders(): void {
  const ask = useAgent();
  useEffect(() => {
    let isEnded = false;
    const follow = async (known: { readonly digest?: string }) => {
      const answer = await ask('sharedFolders', known);
      if (isEnded) return;
      // A failure is only retried, because the window itself tells the person if the agent is gone.
      if (!answer.ok) return void setTimeout(follow, RETRY_MS, {});
      summaries.set(answer.value.folders.toSorted((a, b) => a.name.localeCompare(b.name)));
      void follow({ digest: answer.value.digest });
    };
    void follow({});
    return () => {
      isEnded = true;
    };
  }, [ask]);
}

/** Runs the agent requests that buttons start. `failure` renders the error of the last request. */
export function useRequest() {
  const ask = useAgent();
  const { busy, error, run } = useAction();
  const request: AskAgent = (op, input) => run(() => ask(op, input));
  return { request, busy, failure: error && <Failure error={errorInWords(error)} /> };
}

/** Returns the first rows of one of a folder's lists, and reads them again when the folder changes. */
export function useList<Op extends keyof FolderLists>(
  op: Op,
  { id, state, here }: JoinedFolder,
  { path = '', words = '' }: Pick<FolderListing, 'path' | 'words'> = {},
): Listed<FolderLists[Op]> {
  const ask = useAgent();
  const [read, setRead] = useState<Partial<Listed<FolderLists[Op]>>>({});
  const { count, showMore } = useRowCount(read.page);
  const changes = useRef('');
  changes.current = [here.revision, here.files, here.conflicts, here.problems, state].join();
  useEffect(() => {
    let [isEnded, known] = [false, ''];
    const follow = async () => {
      const startMs = performance.now();
      if (isEnded) return;
      if (known !== changes.current) {
        known = changes.current;
        const listing = { folder: id, count, words, ...(path !== '' && { path }) };
        const answer = await ask<keyof FolderLists>(op, listing);
        if (isEnded) return;
        setRead(
          answer.ok
            ? { page: answer.value as FolderPage<FolderLists[Op]> }
            : { error: errorInWords(answer.error) },
        );
      }
      setTimeout(follow, Math.max(POLL_MS, POLL_PAUSE_FACTOR * (performance.now() - startMs)));
    };
    void follow();
    return () => {
      isEnded = true;
    };
  }, [ask, op, id, path, words, count]);
  return { page: read.page, error: read.error, showMore };
}
