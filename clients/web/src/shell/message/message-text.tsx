// Renders a message's text with its Markdown, links and @mentions.

import type { Id, MemberView } from '@rockpool/client-core';
import { memo } from 'react';
import { type Block, parseMarkdown, type Span } from './markdown.ts';
import { splitAtTags } from './tags.ts';
import { blocksOf, type ShownSpan } from './text-blocks.tsx';
import { splitAtLinks, splitAtNumbers } from './text-links.ts';
import './message-text.css';

interface Tags {
  readonly members: readonly MemberView[];
  /** The users whom the author has mentioned. If undefined, every `@name` in the text counts as a mention. */
  readonly mentions: readonly Id[] | undefined;
}

/** No part of the text is interpreted as HTML, and nothing is fetched from the network. */
export const MessageText = memo(function MessageText(props: Tags & { readonly text: string }) {
  return blocksOf(shownBlocks(props.text, props));
});

export function shownBlocks(text: string, tags: Tags): readonly Block<ShownSpan>[] {
  const shown = (block: Block): Block<ShownSpan> => {
    if (block.kind === 'code') return block;
    if (block.kind === 'lines') return { ...block, spans: shownSpans(block.spans, tags) };
    if (block.kind === 'quote') return { ...block, blocks: block.blocks.map(shown) };
    return { ...block, items: block.items.map((it) => ({ ...it, blocks: it.blocks.map(shown) })) };
  };
  return parseMarkdown(text).map(shown);
}

function shownSpans(spans: readonly Span[], tags: Tags): readonly ShownSpan[] {
  return spans.flatMap((span): readonly ShownSpan[] => {
    if ('spans' in span) return [{ ...span, spans: shownSpans(span.spans, tags) }];
    if (span.kind === 'code') return [span];
    return splitAtLinks(span.text).flatMap(({ text, href }) =>
      href === undefined ? withNumbers(text, tags) : { kind: 'link', text, href },
    );
  });
}

function withNumbers(plain: string, tags: Tags): readonly ShownSpan[] {
  return splitAtNumbers(plain).flatMap(({ text, href }) =>
    href === undefined ? withTags(text, tags) : { kind: 'number', text, href },
  );
}

function withTags(plain: string, { members, mentions }: Tags): readonly ShownSpan[] {
  return splitAtTags(plain, members).map(({ text, userIds = [] }) => ({
    kind: userIds.some((id) => mentions?.includes(id) ?? true) ? 'tag' : 'plain',
    text,
  }));
}
