// Renders a message's parsed text. It is separate from the parsers, so that the stored picture of the first screen can
// be drawn without loading them.

import { createElement, Fragment, type ReactNode } from 'react';
import type { Block, Span } from './markdown.ts';

export type ShownSpan =
  | { readonly kind: 'plain' | 'code' | 'tag'; readonly text: string }
  | { readonly kind: 'link' | 'number'; readonly text: string; readonly href: string }
  | {
      readonly kind: Exclude<Span['kind'], 'plain' | 'code'>;
      readonly spans: readonly ShownSpan[];
    };

/** The items are passed as separate children, because React then needs no keys, unlike for an array. */
function each<T>(items: readonly T[], show: (item: T) => ReactNode): ReactNode {
  return createElement(Fragment, null, ...items.map(show));
}

export function blocksOf(blocks: readonly Block<ShownSpan>[]): ReactNode {
  return each(blocks, (block) => {
    switch (block.kind) {
      case 'lines':
        return <span className="entry-lines">{spansOf(block.spans)}</span>;
      case 'code':
        return (
          <pre dir="ltr" data-language={block.language || undefined}>
            <code>{block.text}</code>
          </pre>
        );
      case 'quote':
        return <blockquote dir="auto">{blocksOf(block.blocks)}</blockquote>;
      case 'list': {
        const List = block.items[0]?.number === undefined ? 'ul' : 'ol';
        const items = each(block.items, (item) => (
          <li value={item.number}>{blocksOf(item.blocks)}</li>
        ));
        return <List dir="auto">{items}</List>;
      }
    }
  });
}

function spansOf(spans: readonly ShownSpan[]): ReactNode {
  return each(spans, (span) => {
    switch (span.kind) {
      case 'plain':
        return span.text;
      case 'link':
      case 'number':
        return <Link {...span} />;
      case 'tag':
        return <bdi className="message-tag">{span.text}</bdi>;
      case 'code':
        return <code>{span.text}</code>;
      case 'bold':
        return <strong>{spansOf(span.spans)}</strong>;
      case 'italic':
        return <em>{spansOf(span.spans)}</em>;
      case 'strike':
        return <s>{spansOf(span.spans)}</s>;
    }
  });
}

function Link({ kind, text, href }: Extract<ShownSpan, { href: string }>) {
  const look =
    kind === 'number'
      ? { className: 'entry-number' }
      : { target: '_blank', rel: 'noopener noreferrer' };
  return (
    <a href={href} dir="ltr" {...look}>
      {text}
    </a>
  );
}
