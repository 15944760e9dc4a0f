import { createElement, Fragment, type ReactNode } from 'react';
import type { Texts } from './texts.ts';

type Tag = (content: ReactNode) => ReactNode;

// Separate children need no keys, unlike an array of them.
const together = (parts: readonly unknown[]) =>
  createElement(Fragment, null, ...(parts as ReactNode[]));

/** Any message may use these. */
const TAGS: Readonly<Record<string, Tag>> = {
  strong: (content) => createElement('strong', null, content),
  code: (content) => createElement('code', null, content),
  bdi: (content) => createElement('bdi', null, content),
};

/** A text with elements in it: `{name}` takes an element, and `<link>…</link>` a function that makes one. */
export function rich<Key extends string>(
  t: Texts<Key>,
  key: NoInfer<Key>,
  values: Readonly<Record<string, ReactNode | Tag>> = {},
): ReactNode {
  const entries = Object.entries({ ...TAGS, ...values }).map(([name, value]) => [
    name,
    typeof value === 'function' ? (parts: unknown[]) => value(together(parts)) : value,
  ]);
  return together(t.parts(key, Object.fromEntries(entries)));
}
