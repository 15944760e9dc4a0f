// Parses a small subset of Markdown. Markup characters count only where they cannot mean anything else, so that
// arithmetic, paths and pasted code stay as they were typed. Each level of nesting is parsed in linear time.

export type Span =
  | { readonly kind: 'plain' | 'code'; readonly text: string }
  | { readonly kind: 'bold' | 'italic' | 'strike'; readonly spans: readonly Span[] };

export interface ListItem<Part = Span> {
  /** The item's number as it was typed. Omitted for a bullet. */
  readonly number?: number;
  readonly blocks: readonly Block<Part>[];
}

export type Block<Part = Span> =
  | { readonly kind: 'lines'; readonly spans: readonly Part[] }
  | { readonly kind: 'code'; readonly text: string; readonly language: string }
  | { readonly kind: 'quote'; readonly blocks: readonly Block<Part>[] }
  | { readonly kind: 'list'; readonly items: readonly ListItem<Part>[] };

/** Quotes and lists that are nested deeper than this are shown as typed, with their markup characters. */
export const NESTING_MAX = 4;

const FENCE = '```';
const OPENING_FENCE = /^```([\w+#-]{0,20})$/;
const QUOTED = /^>(?: |$)/;
const BULLET = /^[-*] (?=\S)/;
const NUMBER = /^([1-9]\d{0,2})\. (?=\S)/;
const INDENTED = /^(?: {2}|\t)/;

const CODE = /(?<!`)(?<ticks>```|`)(?<code>[^`]+)\k<ticks>(?!`)/u;
const FIRST_MARKED_CHARACTER = /[\p{L}\p{N}\p{So}\p{Sc}@#`"“„«¿¡]/u.source;
const UNSPACED = String.raw`\p{scx=Han}\p{scx=Hira}\p{scx=Kana}`;
/**
 * Asterisks must open before a word and close after a word. Chinese and Japanese characters count as word boundaries,
 * because those languages have no spaces between words.
 */
const STARS = String.raw`(?<=^|[\s("“„«${UNSPACED}])(?<stars>\*\*?)(?<starred>(?:(?<=\*\*)(?:_|~~))?${FIRST_MARKED_CHARACTER}[^*]*)(?<![\s/(])\k<stars>(?=$|[\s).,:;!?"“”»…，！？${UNSPACED}])`;
/**
 * Underscores and tildes also occur in names and URLs, so they count as markup only next to a space, and never at the
 * end of a URL.
 */
const UNDERSCORES_OR_TILDES = String.raw`(?<=(?:^|\s)[("“„«]{0,2})(?<line>_|~~)(?<lined>(?:\*\*)?${FIRST_MARKED_CHARACTER}(?:(?!\k<line>).)*)(?<![\s/(])\k<line>(?=[).,:;!?"“”»…]{0,4}(?:\s|$))(?<!(?:://|www\.)\S*)`;
const MARKED = new RegExp(`${CODE.source}|${STARS}|${UNDERSCORES_OR_TILDES}`, 'gu');

interface Found {
  readonly block: Block;
  /** The index of the first line after the block. */
  readonly end: number;
}

export function parseMarkdown(text: string): readonly Block[] {
  return blocksOf(text.split('\n'), 0);
}

function blocksOf(lines: readonly string[], depth: number): Block[] {
  const blocks: Block[] = [];
  const lastFence = lines.lastIndexOf(FENCE);
  let plainFrom = 0;
  const endPlain = (end: number) => {
    if (end > plainFrom) blocks.push(linesBlock(lines.slice(plainFrom, end)));
  };
  for (let at = 0; at < lines.length; ) {
    const found =
      (at < lastFence ? codeAt(lines, at) : undefined) ??
      (depth < NESTING_MAX ? (quoteAt(lines, at, depth) ?? listAt(lines, at, depth)) : undefined);
    if (found === undefined) {
      at += 1;
      continue;
    }
    endPlain(at);
    blocks.push(found.block);
    at = plainFrom = found.end;
  }
  endPlain(lines.length);
  return blocks;
}

function codeAt(lines: readonly string[], start: number): Found | undefined {
  const language = OPENING_FENCE.exec(lines[start] ?? '')?.[1];
  if (language === undefined) return undefined;
  const end = lines.indexOf(FENCE, start + 1);
  const text = lines.slice(start + 1, end).join('\n');
  return text.trim() === '' ? undefined : { block: { kind: 'code', text, language }, end: end + 1 };
}

function quoteAt(lines: readonly string[], start: number, depth: number): Found | undefined {
  if (!/^> +\S/.test(lines[start] ?? '')) return undefined;
  const end = endOfRun(lines, start, QUOTED);
  const inner = lines.slice(start, end).map((line) => line.slice(2));
  return { block: { kind: 'quote', blocks: blocksOf(inner, depth + 1) }, end };
}

/** A single item does not count as a list, because it may be a date, a dash or a line of a diff. */
function listAt(lines: readonly string[], start: number, depth: number): Found | undefined {
  const marker = NUMBER.test(lines[start] ?? '') ? NUMBER : BULLET;
  const starts: number[] = [];
  let end = start;
  while (marker.test(lines[end] ?? '')) {
    starts.push(end);
    end = endOfRun(lines, end + 1, INDENTED);
  }
  if (starts.length < 2) return undefined;
  const items = starts.map((from, index) => {
    const [first = '', ...more] = lines.slice(from, starts[index + 1] ?? end);
    const [mark = '', number] = marker.exec(first) ?? [];
    const indent = new RegExp(`^(?: {2,${mark.length}}|\t)`);
    const inner = [first.slice(mark.length), ...more.map((line) => line.replace(indent, ''))];
    return { ...(number ? { number: Number(number) } : {}), blocks: blocksOf(inner, depth + 1) };
  });
  return { block: { kind: 'list', items }, end };
}

function endOfRun(lines: readonly string[], start: number, pattern: RegExp): number {
  let end = start;
  while (pattern.test(lines[end] ?? '\n')) end += 1;
  return end;
}

/** An indented line is probably pasted code, so its markup is not parsed. */
function linesBlock(lines: readonly string[]): Block {
  const spans: Span[] = [];
  const add = (span: Span) => {
    const last = spans.at(-1);
    if (span.kind !== 'plain' || last?.kind !== 'plain') spans.push(span);
    else spans[spans.length - 1] = { kind: 'plain', text: last.text + span.text };
  };
  for (const [index, text] of lines.entries()) {
    if (index > 0) add({ kind: 'plain', text: '\n' });
    if (INDENTED.test(text)) add({ kind: 'plain', text });
    else spansOf(text).forEach(add);
  }
  return { kind: 'lines', spans };
}

/** `*`, `_` and `~~` cannot be nested inside themselves, so the recursion is at most three levels deep. */
function spansOf(line: string): Span[] {
  const spans: Span[] = [];
  let end = 0;
  for (const match of line.matchAll(MARKED)) {
    const { code, stars, starred, line: mark = stars, lined: inner = starred } = match.groups ?? {};
    const kind = mark === '**' ? 'bold' : mark === '~~' ? 'strike' : 'italic';
    if (match.index > end) spans.push({ kind: 'plain', text: line.slice(end, match.index) });
    if (code !== undefined) spans.push({ kind: 'code', text: code });
    else spans.push({ kind, spans: spansOf(inner ?? '') });
    end = match.index + match[0].length;
  }
  if (end < line.length) spans.push({ kind: 'plain', text: line.slice(end) });
  return spans;
}

/** Returns the parts of a text that are not code. */
export function proseOf(parts: readonly (Block | Span)[]): string[] {
  return parts.flatMap((part) => {
    if (part.kind === 'plain') return part.text;
    if (part.kind === 'list') return part.items.flatMap(({ blocks }) => proseOf(blocks));
    if (part.kind === 'quote') return proseOf(part.blocks);
    return 'spans' in part ? proseOf(part.spans) : [];
  });
}

/** Returns a text without its Markdown markup, for places that show only one line of it. */
export function withoutMarkup(text: string): string {
  const join = (parts: readonly (Block | Span)[], gap: string): string =>
    parts
      .map((part) => {
        if ('text' in part) return part.text;
        if ('spans' in part) return join(part.spans, '');
        const blocks = 'items' in part ? part.items.flatMap((it) => it.blocks) : part.blocks;
        return join(blocks, '\n');
      })
      .join(gap);
  return join(parseMarkdown(text), '\n');
}
