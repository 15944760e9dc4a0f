// Formats and parses a poll as text: the question, followed by the numbered options. The functions are pure.

import { toCleanLine } from '@rockpool/protocol';
import {
  OPTION_CHARACTERS_MAX,
  OPTIONS_MAX,
  OPTIONS_MIN,
  QUESTION_CHARACTERS_MAX,
} from './limits.ts';

export interface Asked {
  readonly question: string;
  readonly options: readonly string[];
}

/** Returns undefined unless the poll is valid after cleaning. */
export function textOfPoll(typed: Asked): string | undefined {
  const question = toCleanLine(typed.question);
  const options = typed.options.map((option) => toCleanLine(option)).filter((it) => it !== '');
  const fits = (text: string, max: number) => [...text].length <= max;
  const isValid =
    question !== '' &&
    fits(question, QUESTION_CHARACTERS_MAX) &&
    options.length >= OPTIONS_MIN &&
    options.length <= OPTIONS_MAX &&
    new Set(options).size === options.length &&
    options.every((option) => fits(option, OPTION_CHARACTERS_MAX));
  const numbered = options.map((option, at) => numberOf(at) + option);
  return isValid ? [question, ...numbered].join('\n') : undefined;
}

/** [CON-9] Returns undefined if the text does not have the format of a poll. */
export function pollInText(text: string): Asked | undefined {
  const [question = '', ...lines] = text.split('\n');
  const isPoll = lines.length >= OPTIONS_MIN && lines.length <= OPTIONS_MAX;
  if (!isPoll || !lines.every((line, at) => line.startsWith(numberOf(at)))) return undefined;
  return { question, options: lines.map((line, at) => line.slice(numberOf(at).length)) };
}

function numberOf(place: number): string {
  return `${place + 1}. `;
}
