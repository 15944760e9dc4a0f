// The interface of the subcommands of `rockpool`. Only bin/main.ts uses the process directly.

/** Environment variables by name. */
export type Environment = Readonly<Record<string, string | undefined>>;

export interface Terminal {
  /** Prints a line of the result to standard output. */
  out(text: string): void;
  /** Writes bytes to standard output. The caller may reuse them once this resolves. */
  write?(bytes: Uint8Array): Promise<void>;
  /** Prints a line for the user to standard error: progress, hints, errors. */
  error(text: string): void;
  /** Standard output is a terminal, not a file or a log. */
  readonly interactive: boolean;
  /** Writes text to standard error without a line end, for lines that are redrawn. Missing if standard error is not a terminal. */
  readonly draw?: ((text: string) => void) | undefined;
  /** Current width of that terminal, in characters. */
  columns(): number;
  /** Current height of that terminal, in lines. Missing if it is unknown. */
  rows?(): number;
  /** Reads a line without showing it. Missing if there is no terminal. */
  askSecret?(question: string): Promise<string | undefined>;
  /** Standard input. */
  readonly input: AsyncIterable<Uint8Array>;
}

export interface CommandContext {
  readonly args: readonly string[];
  /** The bytes of the arguments that Node decoded to this text; none where the system does not show them. */
  readonly typedBytes?: (argument: string) => readonly Buffer[];
  readonly env: Environment;
  readonly terminal: Terminal;
  /** Resolves when the process is asked to stop. */
  readonly stopped: Promise<void>;
  /** Soon after `stopped` the process is ended. A command that still makes progress calls this to start that time again. */
  readonly postponeExit?: () => void;
  /** Standard input is a directory, so `terminal.input` is empty. */
  readonly isInputDirectory?: boolean;
  /** From then on SIGHUP calls the listener, and does not end the process. */
  readonly onHangUp?: (listener: () => void) => void;
}

export interface OptionDeclaration {
  /** The name of its value, such as DIR, or its choices, such as `yes|no`. Without it, the option is only switched on. */
  readonly value?: string;
  readonly help: string;
  readonly default?: string | false;
  /** It can be repeated. */
  readonly multiple?: true;
}

/** By name, without the dashes. */
export type OptionDeclarations = Readonly<Record<string, OptionDeclaration>>;

/** `command` makes one from its declaration. */
export interface Subcommand {
  readonly name: string;
  /** One line for `rockpool help`. */
  readonly summary: string;
  readonly usage: string;
  /** What a shell can complete. The arguments are named as the values of options are. */
  readonly takes?: { readonly options: OptionDeclarations; readonly arguments: readonly string[] };
  /**
   * For a command whose name another group has too: whether these arguments are meant for it. If not, the command of the other group
   * runs.
   */
  isFor?(args: readonly string[]): boolean;
  /** Resolves to the exit code. Throws UsageError for invalid arguments. */
  run(context: CommandContext): Promise<number>;
}

/** Commands that `rockpool help` lists under one title. */
export interface CommandGroup {
  readonly title: string;
  readonly commands: readonly Subcommand[];
  /** The help opens with these. Each has what follows `rockpool`, and what that does. */
  readonly examples?: readonly (readonly [args: string, effect: string])[];
  /** With this, `rockpool help` has only the hint, and `rockpool help NAME` has the commands and settings. */
  readonly topic?: { readonly name: string; readonly hint: string };
  /** Text about settings, printed below all commands. */
  readonly settings?: string;
}

/** Invalid arguments. The message says what is wrong. Leads to exit code 2. */
export class UsageError extends Error {}
