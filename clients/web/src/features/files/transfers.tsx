import type { FileEntry, PoolView } from '@rockpool/client-core';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { KeepOpenNote } from './keep-open-note.tsx';
import { ProgressBar } from './progress-bar.tsx';
import { t } from './texts.ts';
import { transferWords } from './transfer-words.ts';
import './transfers.css';

const SHOWN_MAX = 3;

/** Lists the active transfers of all pools, and guards against closing the page meanwhile. */
export function Transfers({ pools }: { readonly pools: readonly PoolView[] }) {
  const active = pools.flatMap((pool) => pool.files).filter(isMoving);
  useLeaveGuard(active.length > 0);
  useWakeLock(active.length > 0);
  if (active.length === 0) return null;
  return (
    <section className="transfers" aria-label={t('transfers')}>
      <h2>{t('transfers')}</h2>
      <ul className="transfers-list">
        {active.slice(0, SHOWN_MAX).map((entry) => (
          <li key={entry.id}>
            <p className="transfers-name">{entry.name}</p>
            <p className="soft small">{transferWords(entry)}</p>
            <ProgressBar
              label={t('progress', { name: entry.name })}
              value={bytesTransferred(entry)}
              max={Math.max(1, entry.size)}
            />
          </li>
        ))}
      </ul>
      {active.length > SHOWN_MAX && (
        <p className="soft small">{t('more', { count: active.length - SHOWN_MAX })}</p>
      )}
      <KeepOpenNote filesAre="moving" />
    </section>
  );
}

export function isMoving(entry: FileEntry): boolean {
  return entry.transfer.state === 'receiving' || isSending(entry);
}

function isSending(entry: FileEntry): boolean {
  return entry.transfer.state === 'complete' && entry.transfer.bytesPerSecond > 0;
}

function bytesTransferred(entry: FileEntry): number {
  return isSending(entry)
    ? Math.min(entry.size, entry.transfer.bytesSent)
    : entry.transfer.bytesHeld;
}
