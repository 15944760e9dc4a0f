// Turns messages as they are written into what a browser formats.

import { IntlMessageFormat } from 'intl-messageformat';
import {
  type Catalog,
  directionOf,
  ENGLISH,
  type Message,
} from '../src/platform/language/language.ts';
import { isPlain } from '../src/platform/language/plain-message.ts';
import { mapValues, type WrittenCatalog } from './catalog-files.ts';
import { PSEUDO_TAGS, pseudoText } from './pseudo-language.ts';

export type Element = ReturnType<IntlMessageFormat['getAst']>[number];

/** Types of elements, as the parser numbers them. */
export const LITERAL = 0;
const ARGUMENT = 1;
/** Around a name in another direction, so that it does not reorder the words beside it. */
const ISOLATE: Element = { type: LITERAL, value: '\u2068' };
const END_OF_ISOLATE: Element = { type: LITERAL, value: '\u2069' };

export function parse(message: string): Element[] {
  return new IntlMessageFormat(message, ENGLISH).getAst();
}

/** For a pseudo-language, `catalog` is the English one. */
export function compileCatalog(catalog: WrittenCatalog, tag: string): Catalog {
  const spell = (text: string) => (PSEUDO_TAGS.includes(tag) ? pseudoText(text, tag) : text);
  const isolates = directionOf(tag) === 'rtl';
  const compile = (elements: Element[]): Element[] =>
    elements.flatMap((element): Element | Element[] => {
      if (element.type === LITERAL) return { ...element, value: spell(element.value) };
      if (element.type === ARGUMENT && isolates) return [ISOLATE, element, END_OF_ISOLATE];
      if ('children' in element) return { ...element, children: compile(element.children) };
      if (!('options' in element)) return element;
      const options = mapValues(element.options, ({ value }) => ({ value: compile(value) }));
      return { ...element, options };
    });
  return mapValues(
    catalog,
    (message): Message => (isPlain(message) ? spell(message) : compile(parse(message))),
  );
}
