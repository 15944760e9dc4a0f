// Provides the log for diagnosing failures. No entry contains a key, or the content of a message or file: an entry's
// message is a fixed sentence from the source code, and its cause is an exception.

/** `error` reports a failure, `warn` a failure with which the device copes, and `info` a step of normal work. */
export type LogLevel = 'error' | 'warn' | 'info';

export interface LogEntry {
  readonly level: LogLevel;
  /** The source names the component that reports, such as `files`. */
  readonly source: string;
  readonly message: string;
  readonly cause?: unknown;
}

export interface LogPort {
  /** Must not throw. */
  write(entry: LogEntry): void;
}

/** Writes the log entries of one source. */
export class Log {
  readonly #port: LogPort | undefined;
  readonly #source: string;

  constructor(port: LogPort | undefined, source: string) {
    this.#port = port;
    this.#source = source;
  }

  error(message: string, cause?: unknown): void {
    this.#port?.write({ level: 'error', source: this.#source, message, cause });
  }

  warn(message: string, cause?: unknown): void {
    this.#port?.write({ level: 'warn', source: this.#source, message, cause });
  }

  info(message: string): void {
    this.#port?.write({ level: 'info', source: this.#source, message });
  }

  /** Watches work that nobody awaits, and logs `failure` as a warning if the work rejects. */
  spawn(work: Promise<unknown> | undefined, failure: string): void {
    work?.catch(this.warning(failure));
  }

  /** Returns a `catch` handler that logs the failure as a warning, and lets the caller go on with undefined. */
  warning(failure: string): (cause: unknown) => undefined {
    return (cause) => void this.warn(failure, cause);
  }
}

/** Creates the log of one source from the platform's log port. */
export function logOf(platform: { readonly log?: LogPort | undefined }, source: string): Log {
  return new Log(platform.log, source);
}

const CAUSE_LENGTH_MAX = 300;
const CAUSES_MAX = 3;
/** Matches from the first quotation mark to the last, because the quoted text may contain quotation marks too. */
const QUOTED = /(?<!\w)["'“‘`].*["'”’`]/;
/**
 * Matches the message of the most frequent programming error. That message is safe to log, because it quotes only a
 * property name from the source code.
 */
const MISSING_PROPERTY = /^Cannot \w+ properties of \w+ \(\w+ '[\w$#]{1,40}'\)$/;

/**
 * Formats an entry as one line, such as `error files: A block was not written. Error: ENOENT: no such file or
 * directory, open '…'`.
 */
export function logLine({ level, source, message, cause }: LogEntry): string {
  const causes: string[] = [];
  for (let next = cause; next !== undefined && causes.length < CAUSES_MAX; ) {
    causes.push(describeCause(next));
    next = next instanceof Error ? next.cause : undefined;
  }
  return `${level} ${source}: ${message} ${causes.join('; because of ')}`.trimEnd();
}

function describeCause(cause: unknown): string {
  // A thrown value that is not an Error may be private content, so only its type is logged.
  if (!(cause instanceof Error)) return `A value of type ${typeof cause} was thrown.`;
  // A SyntaxError's message is left out, because the parsers of JSON and of regular expressions quote their input.
  if (cause.name === 'SyntaxError') return cause.name;
  const line = cause.message.replace(/\p{Cc}+/gu, ' ');
  // Quoted text may be private, so it is removed. System errors keep it, because they quote only the path that failed.
  const isHarmless = 'syscall' in cause || MISSING_PROPERTY.test(line);
  const message = isHarmless ? line : line.replace(QUOTED, '"…"');
  return `${cause.name}: ${message.slice(0, CAUSE_LENGTH_MAX)}`;
}

const RECENT_MAX = 50;

/** Remembers the latest errors and warnings for a problem report, and forwards every entry to the `next` log. */
export class RecentFailures implements LogPort {
  readonly #nowMs: () => number;
  readonly #next: LogPort | undefined;
  /** Has one entry per distinct log line, the newest last, so a repeating failure does not evict the other failures. */
  readonly #seen = new Map<string, { readonly timeMs: number; readonly count: number }>();

  constructor(nowMs: () => number, next?: LogPort) {
    this.#nowMs = nowMs;
    this.#next = next;
  }

  write(entry: LogEntry): void {
    this.#next?.write(entry);
    if (entry.level === 'info') return;
    const line = logLine(entry);
    const count = (this.#seen.get(line)?.count ?? 0) + 1;
    this.#seen.delete(line);
    this.#seen.set(line, { timeMs: this.#nowMs(), count });
    const [oldest = ''] = this.#seen.keys();
    if (this.#seen.size > RECENT_MAX) this.#seen.delete(oldest);
  }

  /** Returns one line for each failure, with the time at which it last happened. The newest failure comes last. */
  lines(): readonly string[] {
    return [...this.#seen].map(([line, { timeMs, count }]) => {
      return `${new Date(timeMs).toISOString()} ${line}${count > 1 ? ` (${count} times)` : ''}`;
    });
  }
}
