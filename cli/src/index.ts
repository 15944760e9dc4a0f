// Shared by the commands for servers and the commands for devices.

export {
  ALWAYS_ON_DECLARATIONS,
  ALWAYS_ON_OPTIONS,
  type AlwaysOnChoice,
  DISK_LIMIT_FORM,
  parseDiskLimit,
  parseSize,
  readAlwaysOn,
} from './always-on-options.ts';
export {
  type CommandContext,
  type CommandGroup,
  type Environment,
  type Subcommand,
  type Terminal,
  UsageError,
} from './command.ts';
export { type Consent, confirm } from './confirm.ts';
export { type CommandInput, command } from './declare-command.ts';
export { InputLines } from './input-lines.ts';
export { COMMAND_PATH, INSTALLATION, IS_CLONE, VERSION } from './installation.ts';
export { installationCommands } from './installation-commands.ts';
export { mailboxVerdict } from './mailbox-verdict.ts';
export { qrCode } from './qr-code.ts';
export {
  type OptionValues,
  parserOptions,
  readArguments,
  readDeclared,
  readOptions,
  readPort,
  readSeconds,
} from './read-options.ts';
export { FileTooLongError, readShortFile, UndecodableFileError } from './read-short-file.ts';
export { RECEIVE_INTO } from './receive-into-option.ts';
export { type GroupLoader, runCli } from './run-cli.ts';
export { securityHeaders } from './security-headers.ts';
export { lastingCommand } from './service/machine.ts';
