import type { PoolView } from '@rockpool/client-core';
import { List, Megaphone, Pin } from 'lucide-react';
import { openDialog, openEntry } from '../../platform/place/use-place.ts';
import { withoutMarks } from '../../shell/message/markdown.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { fileName } from '../../ui/file-name.ts';
import { isImportant, marksOf } from './marks.ts';
import { t } from './texts.ts';
import './marked.css';

/** More than the widest bar shows. */
const CHARACTERS_MAX = 300;

/** The newest pinned or important message, and the way to all of them. */
export function MarkedBar({ pool }: { readonly pool: PoolView }) {
  const { shown, unconfirmed, waitingForMe } = marksOf(pool);
  const newest = shown[0] ?? unconfirmed[0];
  if (newest === undefined) return null;
  const mark = isImportant(newest) ? 'important' : newest.isPinned ? 'pinned' : 'unconfirmed';
  const text = newest.kind === 'text' ? withoutMarks(newest.text) : fileName(newest);
  const openList = () => openDialog('marked');
  return (
    <section className="marked-bar small" aria-label={t('title')} data-mark={mark}>
      <button type="button" className="marked-newest" onClick={() => openEntry(pool.id, newest.id)}>
        {mark === 'pinned' ? <Pin aria-hidden="true" /> : <Megaphone aria-hidden="true" />}
        <strong>{t(`mark.${mark}`)}</strong>{' '}
        <bdi>{text.slice(0, CHARACTERS_MAX).toWellFormed()}</bdi>
      </button>
      {waitingForMe.length > 0 ? (
        <Button look="quiet" onClick={openList}>
          {t('toConfirm', { count: waitingForMe.length })}
        </Button>
      ) : (
        <IconButton label={t('showAll')} icon={<List />} onClick={openList} />
      )}
    </section>
  );
}
