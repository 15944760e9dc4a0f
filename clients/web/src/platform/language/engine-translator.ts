// Translates the texts of the engine and the nodes with the message catalogs `engine-*`. This module is loaded only
// together with a translation. An engine text is found by its id. Nodes send no ids, so their English text is matched
// against patterns.

import type { Text } from '@rockpool/client-core';
import { texts, type Values } from './texts.ts';

/** Arguments with these names are numbers, which a translation may format and use for plurals. */
const NUMBERS = ['count', 'total', 'ms'];
/** Arguments with these names are themselves texts from a node, and are translated too. */
const NESTED = ['finding', 'nodes'];
/** Arguments with these names contain no whitespace. */
const WORDS = ['url', 'day', 'host', 'node'];
const ARGUMENT = /\{(\w+)\}/;
/** Longer texts are not translated, which bounds the time spent on matching. */
const TEXT_LENGTH_MAX = 1_000;

interface Pattern {
  readonly id: string;
  readonly message: string;
  readonly english: RegExp;
  /** Number of characters outside the arguments. */
  readonly weight: number;
  say(values: Values): string;
}

/** `english` has the English catalogs by name. The returned function leaves a text in English if no message matches. */
export function engineTranslator(
  english: Readonly<Record<string, Readonly<Record<string, string>>>>,
): (text: Text) => string {
  const patterns = Object.entries(english)
    .flatMap(([area, catalog]) => {
      const t = texts(area, catalog);
      return Object.entries(catalog).map(([key, message]) => ({
        id: key,
        message,
        ...patternOf(message),
        say: (values: Values) => t(key, values),
      }));
    })
    .sort((a, b) => b.weight - a.weight);
  const byId = new Map(patterns.map((pattern) => [pattern.id, pattern]));
  const matched = (text: string) =>
    text.length > TEXT_LENGTH_MAX ? undefined : translateSentences(patterns, text);
  return (text) => translateByIds(byId, text) ?? matched(text.english) ?? text.english;
}

/**
 * Translates a text by its message ids. Returns undefined if the English messages of those ids differ from the text.
 * That happens when another version uses an id differently, or the page reuses an engine's code for its own error.
 */
function translateByIds(byId: ReadonlyMap<string, Pattern>, text: Text): string | undefined {
  const parts = text.wording.flatMap(({ id, values = {} }) => {
    const pattern = byId.get(id);
    return pattern === undefined ? [] : [{ pattern, values }];
  });
  const english = parts.map(({ pattern, values }) =>
    pattern.message.replace(new RegExp(ARGUMENT, 'g'), (_, name) => String(values[name])),
  );
  if (english.join(' ') !== text.english) return undefined;
  return parts.map(({ pattern, values }) => pattern.say(values)).join(' ');
}

function patternOf(message: string): Pick<Pattern, 'english' | 'weight'> {
  // Every second piece is the name of an argument.
  const pieces = message.split(ARGUMENT);
  const source = pieces.map((piece, at) =>
    at % 2 === 0
      ? piece.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')
      : `(?<${piece}>${patternOfArgument(piece)})`,
  );
  const weight = pieces.filter((_, at) => at % 2 === 0).join('').length;
  return { english: new RegExp(`^${source.join('')}$`, 's'), weight };
}

function patternOfArgument(argument: string): string {
  if (NUMBERS.includes(argument)) return '\\d+(?:\\.\\d+)?';
  return WORDS.includes(argument) ? '\\S+' : '.+?';
}

/**
 * Translates a text that the engine has joined from several sentences, such as an error and its remedy. Returns
 * undefined unless every sentence is known.
 */
function translateSentences(patterns: readonly Pattern[], text: string): string | undefined {
  const whole = translateByPattern(patterns, text);
  if (whole !== undefined) return whole;
  for (const { index } of text.matchAll(/(?<=\.) /g)) {
    const first = translateByPattern(patterns, text.slice(0, index));
    if (first === undefined) continue;
    const rest = translateSentences(patterns, text.slice(index + 1));
    return rest === undefined ? undefined : `${first} ${rest}`;
  }
  return undefined;
}

function translateByPattern(patterns: readonly Pattern[], text: string): string | undefined {
  for (const { english, say } of patterns) {
    const match = english.exec(text);
    if (match === null) continue;
    const values = Object.entries(match.groups ?? {}).map(([name, value]) => {
      if (NUMBERS.includes(name)) return [name, Number(value)];
      return [name, NESTED.includes(name) ? (translateByPattern(patterns, value) ?? value) : value];
    });
    return say(Object.fromEntries(values));
  }
  return undefined;
}
