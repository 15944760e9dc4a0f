// Parses the arguments of a subcommand, with clear error messages.

import { type ParseArgsConfig, parseArgs } from 'node:util';
import { type OptionDeclaration, type OptionDeclarations, UsageError } from './command.ts';

const SECONDS_MAX = 365 * 24 * 3600;

type Value<Option> = Option extends { value: string }
  ? Option extends { multiple: true }
    ? string[]
    : string
  : boolean;
type WithDefault<Options> = {
  [Name in keyof Options]: Options[Name] extends { default: unknown } ? Name : never;
}[keyof Options];

export type OptionValues<Options> = { readonly [Name in keyof Options]?: Value<Options[Name]> } & {
  readonly [Name in WithDefault<Options>]: Value<Options[Name]>;
};

type ParserOptions<Options> = {
  readonly [Name in keyof Options]: {
    readonly type: Options[Name] extends { value: string } ? 'string' : 'boolean';
  };
};

/** The options in the form that Node's parseArgs takes. */
export function parserOptions<Options extends OptionDeclarations>(
  options: Options,
): ParserOptions<Options> {
  const converted = ({ value, help: _, ...rest }: OptionDeclaration) => ({
    ...rest,
    type: value === undefined ? 'boolean' : 'string',
  });
  const entries = Object.entries(options).map(([name, option]) => [name, converted(option)]);
  return Object.fromEntries(entries);
}

export function readDeclared<Options extends OptionDeclarations>(
  args: readonly string[],
  options: Options,
  takesArguments = false,
) {
  const parsed: ParseArgsConfig['options'] = parserOptions(options);
  const { values, positionals } = takesArguments
    ? readArguments(args, parsed)
    : { values: readOptions(args, parsed), positionals: [] };
  return { values: values as OptionValues<Options>, positionals };
}

/** Accepts options only. */
export function readOptions<T extends NonNullable<ParseArgsConfig['options']>>(
  args: readonly string[],
  options: T,
) {
  return withUsageErrors(false, () => {
    return parseArgs({ args: [...args], options, strict: true, allowPositionals: false }).values;
  });
}

/** Accepts options and positional arguments. */
export function readArguments<T extends NonNullable<ParseArgsConfig['options']>>(
  args: readonly string[],
  options: T,
) {
  return withUsageErrors(true, () => {
    return parseArgs({ args: [...args], options, strict: true, allowPositionals: true });
  });
}

export function readPort(text: string): number {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  if (port < 1 || port > 65_535) throw new UsageError(`${text} is not a port number`);
  return port;
}

/** A positive number of seconds. */
export function readSeconds(text: string): number {
  const seconds = /^\d{1,9}(\.\d{1,3})?$/.test(text) ? Number(text) : 0;
  if (seconds <= 0 || seconds > SECONDS_MAX) {
    throw new UsageError(`${text} is not a number of seconds`);
  }
  return seconds;
}

/** Node's own message, except for unknown options: there Node quotes text that the user has not typed. */
function messageFor(error: unknown, hasArguments: boolean): string {
  if (!(error instanceof Error)) return 'unknown options';
  const [, option] = /^Unknown option '([^']+)'/.exec(error.message) ?? [];
  if (option === undefined) return error.message;
  const advice = hasArguments ? ' Put "--" before an argument that starts with a dash.' : '';
  return `There is no option ${option}.${advice}`;
}

function withUsageErrors<T>(hasArguments: boolean, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw new UsageError(messageFor(error, hasArguments));
  }
}
