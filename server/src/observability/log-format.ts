// Formats log entries as JSON for programs, or as one line of text for people. Ready-made printers for pino are not
// used, because they write errors over several lines and pass on control characters that a client may have sent.

import { LOG_LEVELS, type LogFormat, type LogLevel } from '../setting-values.ts';

interface Entry {
  readonly timestamp: string;
  readonly level: LogLevel;
  readonly message: string;
  readonly fields: object;
}

/** Returns the options for pino. `time` and the numeric `level` are kept, because tools for pino's logs read them. */
export function pinoFormat(format: LogFormat) {
  const timestamp = () => {
    const now = new Date();
    return `,"time":${now.getTime()},"timestamp":"${now.toISOString()}"`;
  };
  return format === 'json' ? { timestamp } : { timestamp, hooks: { streamWrite: textOfPino } };
}

function textOfPino(json: string): string {
  const { timestamp, level, msg, time, pid, hostname, ...fields } = JSON.parse(json);
  // pino numbers its levels from 60 (fatal) down to 10 (trace).
  const word = LOG_LEVELS[6 - level / 10] ?? 'info';
  return `${textOf({ timestamp, level: word, message: msg ?? '', fields })}\n`;
}

export function textOf({ timestamp, level, message, fields }: Entry): string {
  const shown = Object.entries(fields).map(([name, value]) => `${name}=${valueText(value)}`);
  const line = [timestamp, level.toUpperCase().padEnd(5), message, ...shown].join(' ');
  return line.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escapeCharacter);
}

function valueText(value: unknown): string {
  const isPlain = typeof value === 'string' && /^[^\s"=]+$/.test(value);
  return isPlain ? value : JSON.stringify(value);
}

function escapeCharacter(character: string): string {
  return character === '\n' ? '\\n' : `\\u{${character.codePointAt(0)?.toString(16)}}`;
}
