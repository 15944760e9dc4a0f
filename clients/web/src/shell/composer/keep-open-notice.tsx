// The notice that asks people on touch screens to keep the page open for a file transfer.

import type { FileEntry } from '@rockpool/client-core';
import { Sun } from 'lucide-react';
import { isTouchScreen } from '../../ui/touch.ts';
import { t } from './texts.ts';
import './composer.css';

/** The notice is needed because phones suspend a page as soon as it leaves the screen. */
export function KeepOpenNotice({
  reason,
}: {
  readonly reason: 'moving' | 'prepared' | 'onlyHere';
}) {
  if (!isTouchScreen()) return null;
  return (
    <p className="keep-open soft small" data-reason={reason}>
      <Sun aria-hidden="true" />
      {t(`keepOpen.${reason}`)}
    </p>
  );
}

export function isMoving(entry: FileEntry): boolean {
  return entry.transfer.state === 'receiving' || isSending(entry);
}

export function isSending(entry: FileEntry): boolean {
  return entry.transfer.state === 'complete' && entry.transfer.bytesPerSecond > 0;
}
