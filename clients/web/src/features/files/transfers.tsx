// The card beside the list of pools that sums up the active file transfers.

import type { FileEntry, PoolView } from '@rockpool/client-core';
import { Banner } from '../../shell/banners/banner.tsx';
import { isMoving, isSending, KeepOpenNotice } from '../../shell/composer/keep-open-notice.tsx';
import { fileName } from '../../ui/file-name.ts';
import { Phrases } from '../../ui/phrases.tsx';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { bytesInWords } from '../../ui/words.ts';
import { t } from './texts.ts';
import { transferWords } from './transfer-words.ts';
import './transfers.css';

/** Shows the transfers of all pools in one card, and warns before the page is closed while any transfer is active. */
export function Transfers({ pools }: { readonly pools: readonly PoolView[] }) {
  const files = pools.flatMap((pool) => pool.files);
  const active = files.filter(isMoving);
  // A file that is served from its original on disk needs this page to stay open until the file has been sent, because
  // the browser may not let a later page read the original.
  const servesOriginal = files.some(({ transfer }) => transfer.isOriginal && transfer.isUnsent);
  useLeaveGuard(active.length > 0 || servesOriginal);
  useWakeLock(active.length > 0);
  return active.length > 0 && <TransfersCard active={active} />;
}

function TransfersCard({ active }: { readonly active: readonly FileEntry[] }) {
  const [first] = active;
  if (first === undefined) return null;
  const bytes = active.reduce((sum, entry) => sum + bytesTransferred(entry), 0);
  const size = active.reduce((sum, entry) => sum + entry.size, 0);
  const [name, words] =
    active.length === 1
      ? [fileName(first), transferWords(first)]
      : [
          t('several', { count: active.length }),
          t('partOf', { part: bytesInWords(bytes), size: bytesInWords(size) }),
        ];
  return (
    <section className="transfers" aria-label={t('transfers')}>
      <h2>{t('transfers')}</h2>
      <ul className="transfers-list">
        <li>
          <p className="transfers-name" dir="auto">
            {name}
          </p>
          <p className="soft small">
            <Phrases text={words} />
          </p>
          <ProgressBar label={t('progress', { name })} value={bytes} max={Math.max(1, size)} />
        </li>
      </ul>
      {isTouchScreen() && (
        <Banner topic="filesMoveInList">
          <KeepOpenNotice reason="moving" />
        </Banner>
      )}
    </section>
  );
}

function bytesTransferred(entry: FileEntry): number {
  return isSending(entry)
    ? Math.min(entry.size, entry.transfer.bytesSent)
    : entry.transfer.bytesHeld;
}
