// Saves and announces which blocks of an incomplete file this device has. Both saving and announcing are throttled.

import type { Clock } from '../../base/ports.ts';
import { BITFIELD_SAVE_MS, HAVE_BYTES_PER_UPDATE, HAVE_UPDATE_MS } from '../limits.ts';
import type { FileState } from './file-state.ts';

interface Reports {
  save(): void;
  /** The function is undefined if no other device could use the blocks. */
  readonly announce: (() => void) | undefined;
}

/** Must be called after each new block. */
export function reportProgress(clock: Clock, fileState: FileState, reports: Reports): void {
  const { save, announce } = reports;
  if (fileState.file.complete) return;
  // A file that is no longer wanted may have been deleted by the time a timer fires.
  const isLoading = () =>
    (fileState.file.wanted || fileState.download !== undefined) && !fileState.file.complete;
  if (!fileState.isSaving) {
    fileState.isSaving = true;
    clock.after(BITFIELD_SAVE_MS, () => {
      fileState.isSaving = false;
      if (isLoading()) save();
    });
  }
  if (!fileState.isAnnouncing && announce !== undefined) {
    fileState.isAnnouncing = true;
    // Each announcement scans the whole bitfield for new blocks, so the interval grows with the bitfield's size.
    const share = Math.max(1, fileState.file.stored.bits.length / HAVE_BYTES_PER_UPDATE);
    clock.after(HAVE_UPDATE_MS * share, () => {
      fileState.isAnnouncing = false;
      if (isLoading()) announce();
    });
  }
}
