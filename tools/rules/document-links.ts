// Finds references to pages and headings that do not exist: links in Markdown, and addresses in source and messages.
import { resolveRelative } from './imports.ts';
import type { Finding, RepositoryFile, Rule } from './repository.ts';
import { lineAt } from './source-text.ts';

const LINK = /(?:\]\(|<img [^>]*?src=")([^)"\s#]*)(?:#([^)\s]*))?[)"]/g;
/** A heading is named as in `docs/PAGE.md, "Heading"`, `"Heading" in docs/PAGE.md` or `docs/PAGE.md#heading`. */
const ADDRESS =
  /(?:"([^"\n]+)" in )?(?<![\w-])((?:docs\/[\w/-]+|deploy\/README|clients\/desktop\/README)\.md)(?:, \\?"([^"\\\n]+)|#([\w-]+))?/g;
/** These name the pages of released commits, or invented ones. */
const OF_OTHER_PAGES = /^(tools\/test\/|tools\/rules\/document-links|e2e\/released\/)/;

export const documentLinks: Rule = {
  name: 'links between documents are not broken',
  check: (files) => {
    const lacks = lacksIn(files);
    return files
      .filter((file) => file.path.endsWith('.md'))
      .flatMap((file) =>
        findingsOf(file, LINK, ([, link = '', anchor]) => {
          if (/^[a-z]+:/.test(link)) return undefined;
          const target = link === '' ? file.path : resolveRelative(file.path, `./${link}`);
          return lacks(target?.replace(/\/$/, '') ?? link, anchor);
        }),
      );
  },
};

export const namedPages: Rule = {
  name: 'pages that source and messages name exist',
  check: (files) => {
    const lacks = lacksIn(files);
    return files
      .filter(({ path }) => !path.endsWith('.md') && !OF_OTHER_PAGES.test(path))
      .flatMap((file) =>
        findingsOf(file, ADDRESS, ([, before, page = '', after, anchor]) => {
          const heading = before ?? after;
          if (heading === undefined || hasHeading(files, page, heading)) return lacks(page, anchor);
          return `${page} has no heading "${heading}"`;
        }),
      );
  },
};

/** A message may quote a heading up to its colon. */
function hasHeading(files: readonly RepositoryFile[], path: string, quoted: string): boolean {
  const text = files.find((file) => file.path === path)?.text ?? '';
  return headingsOf(text).some((it) => it === quoted || it.startsWith(`${quoted}:`));
}

function headingsOf(page: string): string[] {
  return page.replace(/^ *```.*?^ *```/gms, '').match(/(?<=^#+ ).*/gm) ?? [];
}

/** Returns a function that says what is missing, if anything. */
function lacksIn(files: readonly RepositoryFile[]) {
  const texts = new Map(files.map(({ path, text }) => [path, text]));
  const folders = new Set(files.flatMap(({ path }) => foldersOf(path)));
  return (path: string, anchor?: string): string | undefined => {
    if (!texts.has(path) && !folders.has(path)) return `${path} does not exist`;
    if (anchor === undefined || !path.endsWith('.md')) return undefined;
    const isThere = anchorsOf(texts.get(path) ?? '').includes(anchor);
    return isThere ? undefined : `${path} has no heading #${anchor}`;
  };
}

function findingsOf(
  { path, text }: RepositoryFile,
  pattern: RegExp,
  faultOf: (match: RegExpExecArray) => string | undefined,
): Finding[] {
  return [...text.matchAll(pattern)].flatMap((match) => {
    const what = faultOf(match);
    const remedy = 'correct the address, or create the page or heading';
    return what === undefined ? [] : { path, line: lineAt(text, match.index), what, remedy };
  });
}

/** As on GitHub, a repeated heading gets a number. */
function anchorsOf(page: string): string[] {
  return [...Map.groupBy(headingsOf(page), anchorOf)].flatMap(([anchor, same]) =>
    same.map((_, at) => (at === 0 ? anchor : `${anchor}-${at}`)),
  );
}

function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/\]\([^)]*\)|[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

function foldersOf(path: string): string[] {
  const parts = path.split('/');
  return parts.slice(1).map((_part, index) => parts.slice(0, index + 1).join('/'));
}
