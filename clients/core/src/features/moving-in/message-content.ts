// Recognises attachments, edits and notices in the text that follows the author's name. Each of WhatsApp's apps marks
// them differently.

import type { ImportedMessage } from './history-file.ts';
import { DIRECTION_MARKS } from './stamp.ts';

/** iOS puts this left-to-right mark before any text that WhatsApp has written itself. */
export const MARK = '\u200e';
/** This mark replaces `MARK` on a phone whose language is written from right to left. */
export const RTL_MARK = '\u200f';

export const withoutDirectionMarks = (text: string) => text.replace(DIRECTION_MARKS, '').trim();

/**
 * Normalises a file name, because the chat and the ZIP file may write the same name with different direction marks and
 * accents.
 */
export const fileName = (written: string) => withoutDirectionMarks(written).normalize();

type Content = Omit<ImportedMessage, 'time' | 'author'>;
type HasFile = (name: string) => boolean;

/**
 * Each parser returns undefined for a notice from WhatsApp itself. `isFile` is true if the line starts with a direction
 * mark, which is how iOS flags an attachment.
 */
export const CONTENT_PARSERS: Record<
  'android' | 'ios' | 'web',
  (body: string, hasFile: HasFile, isFile: boolean, mark: string) => Content | undefined
> = {
  ios(body, hasFile, isFile, mark) {
    const at = body.search(mark === MARK ? /\u200e<[^<>:：\n]+>$/ : /\u200f<[^<>:：\n]+>$/);
    const head = body.slice(0, Math.max(at, 0));
    // A trailing `<…>` marks an edit. But older exports end an attachment in the same way, so there it means an edit
    // only if another marker comes before it.
    const isEdited = isFile
      ? head.includes(mark)
      : withoutDirectionMarks(head) !== '' && !hasFile(fileName(head));
    if (!isEdited) return iosMessage(body, hasFile, isFile, mark);
    const content = iosMessage(head.trimEnd(), hasFile, isFile, mark);
    return content && { ...content, isEdited };
  },
  android(body, hasFile) {
    if (DELETED.test(body)) return undefined;
    const at = body.search(EDITED);
    if (at < 0) return androidMessage(body, hasFile);
    return { ...androidMessage(body.slice(0, at), hasFile), isEdited: true };
  },
  web: (body, hasFile) => (DELETED.test(body) ? undefined : webMessage(body, hasFile)),
};

// Only iOS flags deleted and edited messages with a direction mark. For Android and the web they are recognised by
// their wording. In a language that is not listed here, that wording is imported as ordinary text.
const DELETED = new RegExp(
  `^(?:${[
    'This message was deleted|You deleted this message',
    'Diese Nachricht wurde gelöscht|Du hast diese Nachricht gelöscht',
    'Se eliminó este mensaje|Eliminaste este mensaje',
    'Ce message a été supprimé|Vous avez supprimé ce message',
    'Mensagem apagada|Você apagou esta mensagem',
    'Questo messaggio è stato eliminato|Hai eliminato questo messaggio',
  ].join('|')})\\.?$`,
);
const EDITED = new RegExp(
  ` <(?:${[
    'This message was edited',
    'Diese Nachricht wurde bearbeitet',
    'Se editó este mensaje',
    'Ce message a été modifié',
    'Mensagem editada|Esta mensagem foi editada',
    'Questo messaggio è stato modificato',
  ].join('|')})\\.?>$`,
);

function iosMessage(
  body: string,
  hasFile: HasFile,
  isFile: boolean,
  mark: string,
): Content | undefined {
  // The attachment's marker need not be the first match, because the caption comes first and may look like a marker.
  const markers = [...body.matchAll(/<[^<>:：\n]{1,40}[:：] ?([^<>\n]{1,300})>/g)];
  const [marker = '', written = ''] =
    markers.find(([, name = '']) => hasFile(fileName(name))) ?? markers.at(-1) ?? [];
  const file = fileName(written);
  if (hasFile(file) || (isFile && marker.includes('.'))) {
    const caption = withoutDirectionMarks(body.replace(marker, ''));
    // A document has its name and its number of pages in place of a caption.
    const [title = ''] = caption.split(' • ');
    const text = file.endsWith(`-${title}`) && !caption.includes('\n') ? '' : caption;
    return hasFile(file) ? { text, file } : { text, lacksFile: file };
  }
  // Until 2017, the file name came before the marker.
  const older = fileName(/^(.{1,300}) <[^<>\n]{1,40}>$/.exec(body)?.[1] ?? '');
  if (hasFile(older)) return { text: '', file: older };
  const markAt = body.lastIndexOf(mark);
  const last = markAt < 0 ? '' : body.slice(markAt + 1);
  if (isFile && last !== '')
    return { text: withoutDirectionMarks(body.slice(0, markAt)), lacksFile: last };
  if (!body.startsWith(mark)) return { text: body };
  // A text that starts with the direction mark is a notice, unless it has a URL, as locations do, or several lines, as
  // polls and events do.
  return /https:\/\/|\n/.test(body) ? { text: withoutDirectionMarks(body) } : undefined;
}

function androidMessage(body: string, hasFile: HasFile): Content {
  const [first = ''] = body.split('\n', 1);
  const [line, rest] = [withoutDirectionMarks(first), body.slice(first.length + 1)];
  const file = fileName(/^(.{1,300}?) ?[(（][^()（）]{1,40}[)）]$/.exec(line)?.[1] ?? '');
  if (hasFile(file)) return { text: fileName(rest) === file ? '' : rest, file };
  if (/^[A-Z]{3}-\d{8}-WA\d+/.test(file)) return { text: rest, lacksFile: file };
  // The placeholder for omitted media differs by language. Its words are kept, because a person may have typed them.
  if (body === 'null' || /^<[^<>]{3,60}>$/.test(line)) return { text: rest, lacksFile: line };
  return { text: body };
}

/**
 * The attachment's marker stands between "[Forwarded]" and the caption. A photo's marker has no file name, so the photo
 * cannot be matched to its message.
 */
function webMessage(body: string, hasFile: HasFile): Content {
  const [label = ''] = /^\[[^\]\n]{1,40}\] /.exec(body) ?? [];
  const rest = body.slice(label.length);
  const textAfter = (end: number) => (label + rest.slice(end).trimStart()).trimEnd();
  for (const { 0: marker, index } of rest.slice(0, 400).matchAll(/ \([^()\n]{1,40}\)/g)) {
    const file = fileName(rest.slice(0, index));
    if (hasFile(file)) return { text: textAfter(index + marker.length), file };
  }
  const [lacksFile] = /^<[^<>\n]{3,60}>/.exec(rest) ?? [];
  return lacksFile ? { text: textAfter(lacksFile.length), lacksFile } : { text: body };
}
