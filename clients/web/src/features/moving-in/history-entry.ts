import type { Message } from '../../shell/rights.ts';

/** [FILE-24] Another version is shown as the file that it is. */
export function isHistory(entry: Message): boolean {
  return entry.kind === 'file' && entry.mediaType === 'text/plain; rockpool-history=1';
}

export function titleOf(entry: Message): string {
  return entry.kind === 'file' ? entry.name.replace(/\.jsonl$/, '') : '';
}
