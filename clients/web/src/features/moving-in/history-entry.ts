import type { Message } from '../../shell/rights.ts';

/** [FILE-24] Another version is shown as the file that it is. */
export function isHistory(entry: Message): boolean {
  return entry.kind === 'file' && entry.mediaType === 'text/plain; rockpool-history=1';
}

export function titleOf(entry: Message): string {
  return entry.kind === 'file' ? entry.name.replace(/\.jsonl$/, '') : '';
}

export function isAttachments(entry: Message): boolean {
  return (
    entry.kind === 'file' && !!entry.folder && entry.mediaType.endsWith('; rockpool-history=1')
  );
}

/** An export's name is in the phone's language, but has the name of the app. */
export function isExportName(name: string): boolean {
  return /whatsapp|واتساب/i.test(name) && /\.(zip|txt)$/i.test(name);
}
