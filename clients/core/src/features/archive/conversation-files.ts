// Writes a pool's conversation as `messages.html` for people and `messages.json` for programs. Both files are generated
// piece by piece, because a long history would not fit into one string.

import type { Message } from '../../pool/relations/aggregate-entry.ts';
import { changeInWords } from '../../view/change-in-words.ts';
import type { Entry, FileEntry, PersonView, TextEntry } from '../../view/entries.ts';

export interface Conversation {
  readonly pool: { readonly id: string; readonly name: string };
  /** Returns the path of an offered file relative to the conversation, or undefined if this device does not have the file. */
  pathOf(entry: FileEntry): string | undefined;
  /** Returns a name that tells the person apart from all others. */
  nameOf(person: PersonView): string;
}

const STYLE = `:root{color-scheme:light dark;font:16px/1.5 system-ui,sans-serif}
body{max-width:44rem;margin:0 auto;padding:1rem;overflow-wrap:anywhere}
article,p{margin:0 0 1rem}
header{font-size:.875rem}
time,.change{opacity:.7}
.change{font-size:.875rem;text-align:center}
.text{white-space:pre-wrap}
blockquote{margin:0;padding-inline-start:.5rem;border-inline-start:2px solid;opacity:.7}
audio{display:block;max-width:100%}
img{display:block;max-width:100%;max-height:20rem}`;

/** All browsers display these image formats, and the formats cannot contain scripts. */
const IMAGES = ['image/png', 'image/jpeg', 'image/gif', 'image/webp', 'image/avif'];
/** Playlist formats are excluded, because they would make the browser fetch the URLs that they list. */
const AUDIO = /^audio\/(ogg|webm|mp4|mpeg|wav|flac)(;|$)/;

/** The entries come oldest first. */
type Entries = Iterable<Entry> | AsyncIterable<Entry>;

export async function* htmlPieces(
  { pool, pathOf, nameOf }: Conversation,
  entries: Entries,
): AsyncIterable<string> {
  const who = (person: PersonView) => `<bdi>${escaped(nameOf(person))}</bdi>`;
  const time = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short' });
  const name = escaped(pool.name);
  yield `<!doctype html>
<html>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="script-src 'none'">
<title>${name}</title>
<style>${STYLE}</style>
<h1>${name}</h1>
`;
  for await (const entry of entries) {
    const at = new Date(entry.timeMs);
    const when = `<time datetime="${at.toISOString()}">${escaped(time.format(at))}</time>`;
    if (entry.kind !== 'text' && entry.kind !== 'file') {
      yield `<p class="change">${escaped(changeInWords(entry, nameOf))} · ${when}</p>\n`;
      continue;
    }
    const content =
      entry.kind === 'text' ? textHtml(entry, who) : `<p>${fileHtml(entry, pathOf(entry))}</p>`;
    const header = [`<b>${who(entry.author)}</b> ${when}`, ...headerLabelsOf(entry, who)];
    yield `<article><header>${header.join(' · ')}</header>${quoteHtml(entry, who)}${content}</article>\n`;
  }
  yield '</html>\n';
}

/** Returns the labels in a message's header, such as "edited" or "pinned", as HTML. */
function headerLabelsOf(entry: Message, who: Conversation['nameOf']): readonly string[] {
  const { whisperTo, isPinned, importance, poll, reactions = [] } = entry;
  return [
    whisperTo && `whispered to ${who(whisperTo)}`,
    entry.isUnpermitted && '<strong>not permitted: the author could not write</strong>',
    entry.kind === 'text' && entry.versions && 'edited',
    poll && (poll.isClosed ? 'closed poll' : 'poll'),
    poll?.isMultiple && 'several answers',
    isPinned && 'pinned',
    importance?.missing === 0 && 'important',
    ...reactions.map(({ emoji, userIds }) => `${escaped(emoji)} ${userIds.length}`),
  ].filter((fact) => typeof fact === 'string');
}

function textHtml({ text, poll }: TextEntry, who: Conversation['nameOf']): string {
  const paragraph = (words: string) => `<p class="text" dir="auto">${escaped(words)}</p>`;
  if (poll === undefined) return paragraph(text);
  const options = poll.options.map(({ text, voters }) => {
    const names = voters.length === 0 ? '' : `: ${voters.map(who).join(', ')}`;
    return `<li><bdi>${escaped(text)}</bdi> (${voters.length})${names}</li>`;
  });
  const edited = poll.editedText === undefined ? '' : paragraph(`Edited to: ${poll.editedText}`);
  return `${paragraph(poll.question)}<ol>${options.join('')}</ol>${edited}`;
}

function quoteHtml(
  { replyTo: { author, text } = {} }: Message,
  who: Conversation['nameOf'],
): string {
  if (author === undefined || text === undefined) return '';
  return `<blockquote>${who(author)}: <bdi>${escaped(text)}</bdi></blockquote>`;
}

function fileHtml({ name, mediaType }: FileEntry, path: string | undefined): string {
  if (path === undefined) return `${escaped(name)} (not on the device that made this export)`;
  const address = path.split('/').map(encodeURIComponent).join('/');
  const image = IMAGES.includes(mediaType) ? `<img loading="lazy" alt="" src="${address}">` : '';
  const audio = AUDIO.test(mediaType)
    ? `<audio controls preload="none" src="${address}"></audio>`
    : '';
  return `${audio}<a href="${address}">${image}${escaped(name)}</a>`;
}

function escaped(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

export async function* jsonPieces(
  { pool, pathOf }: Conversation,
  entries: Entries,
): AsyncIterable<string> {
  yield `{"version":1,"pool":${JSON.stringify(pool)},"messages":[`;
  let separator = '\n';
  for await (const entry of entries) {
    const { kind, author, timeMs } = entry;
    const time = new Date(timeMs).toISOString();
    const from = named(author);
    yield separator +
      JSON.stringify({ id: entry.id, time, from, kind, ...contentOf(entry, pathOf) });
    separator = ',\n';
  }
  yield '\n]}\n';
}

function contentOf(entry: Entry, pathOf: Conversation['pathOf']): object {
  if (entry.kind === 'text') return { text: entry.text, ...aggregationsOf(entry) };
  if (entry.kind !== 'file') return { text: changeInWords(entry) };
  const { name, size, mediaType } = entry;
  return { name, size, mediaType, path: pathOf(entry), ...aggregationsOf(entry) };
}

/** Fields may be undefined here, because `JSON.stringify` omits them. */
function aggregationsOf(entry: Message): object {
  const { replyTo, whisperTo, reactions, isPinned, importance, isUnpermitted, poll } = entry;
  const versions = entry.kind === 'text' ? entry.versions : undefined;
  return {
    replyTo: replyTo?.entryId,
    whisperTo: whisperTo && named(whisperTo),
    versions: versions?.map(({ text, timeMs }) => ({ time: new Date(timeMs).toISOString(), text })),
    reactions,
    isPinned,
    isImportant: importance?.missing === 0 || undefined,
    isUnpermitted,
    poll: poll && {
      question: poll.question,
      options: poll.options.map(({ text, voters }) => {
        return { text, votes: voters.length, voters: voters.map(named) };
      }),
      isMultiple: poll.isMultiple,
      isClosed: poll.isClosed,
      voterCount: poll.voterCount,
    },
  };
}

function named({ userId, name }: PersonView): object {
  return { id: userId, name };
}
