// Formats translated messages that contain React elements.

import { createElement, Fragment, type ReactNode } from 'react';
import type { Texts } from './texts.ts';

type Tag = (content: ReactNode) => ReactNode;

// The parts are passed as separate children, because React would require keys for an array.
const together = (parts: readonly unknown[]) =>
  createElement(Fragment, null, ...(parts as ReactNode[]));

/** Any message may use these tags. */
const TAGS: Readonly<Record<string, Tag>> = {
  strong: (content) => createElement('strong', null, content),
  code: (content) => createElement('code', null, content),
  bdi: (content) => createElement('bdi', null, content),
};

/**
 * Formats a message that contains elements. The value for `{name}` may be an element, and the value for
 * `<link>…</link>` is a function that creates an element.
 */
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
