// Recognises the entries of an imported chat, and the file names of WhatsApp's exports.

import type { Message } from '../../shell/rights.ts';

/** [FILE-24] An imported chat in another version of the format is shown as an ordinary file. */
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

/** An export's file name is in the phone's language, but always contains the app's name. */
export function isExportName(name: string): boolean {
  return /whatsapp|واتساب/i.test(name) && /\.(zip|txt)$/i.test(name);
}
