// A pool's conversation as files for people and programs: `messages.html` and `messages.json`. Both are made piece by
// piece, because a long history would not fit into one string.

import { changeInWords } from '../change-in-words.ts';
import type { Entry, FileEntry } from '../entry-view.ts';

export interface Conversation {
  readonly pool: { readonly id: string; readonly name: string };
  /** Oldest first. */
  entries(): AsyncIterable<Entry>;
  /** The path of an offered file beside the conversation; undefined if this device does not have it. */
  pathOf(entry: FileEntry): string | undefined;
}

const STYLE = `:root{color-scheme:light dark;font:16px/1.5 system-ui,sans-serif}
body{max-width:44rem;margin:0 auto;padding:1rem;overflow-wrap:anywhere}
article,p{margin:0 0 1rem}
header{font-size:.875rem}
time,.change{opacity:.7}
.change{font-size:.875rem;text-align:center}
.text{white-space:pre-wrap}
img{display:block;max-width:100%;max-height:20rem}`;

/** Formats that all browsers show and that contain no scripts. */
const IMAGES = ['image/png', 'image/jpeg', 'image/gif', 'image/webp', 'image/avif'];

export async function* htmlPieces({ pool, entries, pathOf }: Conversation): AsyncIterable<string> {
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
  for await (const entry of entries()) {
    const at = new Date(entry.timeMs);
    const when = `<time datetime="${at.toISOString()}">${escaped(time.format(at))}</time>`;
    if (entry.kind !== 'text' && entry.kind !== 'file') {
      yield `<p class="change">${escaped(changeInWords(entry))} · ${when}</p>\n`;
      continue;
    }
    const content =
      entry.kind === 'text'
        ? `<p class="text">${escaped(entry.text)}</p>`
        : `<p>${fileHtml(entry, pathOf(entry))}</p>`;
    yield `<article><header><b>${escaped(entry.author.name)}</b> ${when}</header>${content}</article>\n`;
  }
  yield '</html>\n';
}

function fileHtml({ name, mediaType }: FileEntry, path: string | undefined): string {
  if (path === undefined) return `${escaped(name)} (not on the device that made this export)`;
  const address = path.split('/').map(encodeURIComponent).join('/');
  const image = IMAGES.includes(mediaType) ? `<img loading="lazy" alt="" src="${address}">` : '';
  return `<a href="${address}">${image}${escaped(name)}</a>`;
}

function escaped(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

export async function* jsonPieces({ pool, entries, pathOf }: Conversation): AsyncIterable<string> {
  yield `{"version":1,"pool":${JSON.stringify(pool)},"messages":[`;
  let separator = '\n';
  for await (const entry of entries()) {
    const { kind, author, timeMs } = entry;
    const time = new Date(timeMs).toISOString();
    const from = { id: author.userId, name: author.name };
    yield separator + JSON.stringify({ time, from, kind, ...contentOf(entry, pathOf) });
    separator = ',\n';
  }
  yield '\n]}\n';
}

function contentOf(entry: Entry, pathOf: Conversation['pathOf']): object {
  if (entry.kind === 'text') return { text: entry.text };
  if (entry.kind !== 'file') return { text: changeInWords(entry) };
  const { name, size, mediaType } = entry;
  return { name, size, mediaType, path: pathOf(entry) };
}
