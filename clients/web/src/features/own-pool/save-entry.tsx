// Copies a text or file of a pool to "My devices".

import type { Entry, Id, Notice } from '@rockpool/client-core';
import { BookmarkPlus } from 'lucide-react';
import { type KeyboardEvent, useCallback, useEffect, useRef, useState } from 'react';
import { fromEngine } from '../../language/language.ts';
import { useServices } from '../../services.ts';
import { IconButton } from '../../ui/button.tsx';
import { DEVICE_FAILURE } from '../../ui/use-action.ts';
import { t } from './texts.ts';

const NOTICE_MS = { good: 3_000, bad: 10_000 };

export function canBeSaved(entry: Entry): boolean {
  return entry.kind === 'text' || (entry.kind === 'file' && entry.transfer.state === 'complete');
}

export function useSaveEntry(poolId: Id) {
  const { rockpool } = useServices();
  const [notice, setNotice] = useState<Notice>();
  // Until its notice has gone, so that a double click makes one copy.
  const lastId = useRef<Id>(undefined);
  useEffect(() => {
    if (notice === undefined || notice.tone === 'info') return;
    const timer = setTimeout(() => {
      lastId.current = undefined;
      setNotice(undefined);
    }, NOTICE_MS[notice.tone]);
    return () => clearTimeout(timer);
  }, [notice]);

  const save = useCallback(
    async ({ id, kind }: Entry) => {
      if (lastId.current === id) return;
      lastId.current = id;
      const tell = (tone: Notice['tone'], text: string) => setNotice({ id: 0, tone, text });
      if (kind === 'file') tell('info', t('saving'));
      const saved = await rockpool
        .saveEntry(poolId, id)
        .catch(() => ({ ok: false, error: DEVICE_FAILURE }) as const);
      if (saved.ok) return tell('good', t('saved'));
      lastId.current = undefined;
      tell('bad', `${fromEngine(saved.error.message)} ${fromEngine(saved.error.remedy)}`);
    },
    [rockpool, poolId],
  );
  return { save, notices: notice === undefined ? [] : [notice] };
}

/** Tab stops at one of these buttons only, or it would lead through the whole history. Arrow keys reach the others. */
export function SaveEntryButton(props: {
  readonly isTabStop: boolean;
  readonly onSave: () => void;
}) {
  return (
    <span className="entry-save">
      <IconButton
        label={t('save')}
        icon={<BookmarkPlus />}
        tabIndex={props.isTabStop ? 0 : -1}
        aria-description={t('arrowKeys')}
        onClick={props.onSave}
        onKeyDown={focusNeighbour}
      />
    </span>
  );
}

function focusNeighbour(event: KeyboardEvent<HTMLElement>): void {
  const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (step === undefined) return;
  const buttons = [...document.querySelectorAll<HTMLElement>('.entry-save button')];
  const neighbour = buttons[buttons.indexOf(event.currentTarget) + step];
  if (neighbour === undefined) return;
  event.preventDefault();
  neighbour.focus();
}
