// `rockpool agent`: runs this device until SIGINT, SIGTERM or SIGHUP.

import { resolve } from 'node:path';
import {
  ALWAYS_ON_DECLARATIONS,
  type AlwaysOnChoice,
  type CommandContext,
  command,
  InputLines,
  RECEIVE_INTO,
  readAlwaysOn,
  type Subcommand,
  UsageError,
} from '@rockpool/cli';
import { bytesInWords, countInWords, type Platform, type StorageUse } from '@rockpool/client-core';
import { readArrival } from '@rockpool/client-core/window';
import { toCleanLine } from '@rockpool/protocol';
import { askSelfToStop } from '@rockpool/system/stopping';
import { chooseMode } from '../agent/always-on-settings.ts';
import type { AgentInvite } from '../agent/join-by-invite.ts';
import { joinsUnasked } from '../agent/joins-unasked.ts';
import { runAgent } from '../agent/run-agent.ts';
import type { AgentFeature, LoadedFeatures } from '../agent/running-features.ts';
import { loadForAgent } from '../agent/running-features.ts';
import { signOut } from '../agent/sign-out.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { deleteDeviceData } from '../platform/data-directory.ts';
import { failureOf } from '../platform/failure.ts';
import { jsonLine } from '../platform/plain-text.ts';
import { accountDirectory, chooseServer, originOf, saveServer } from '../platform/settings.ts';
import { textLog } from '../platform/text-log.ts';
import { askPerson } from './ask-person.ts';
import { directPortWarning, readDirectPort } from './direct-port-option.ts';
import { JsonScreen } from './json-screen.ts';
import { passphrasesOf } from './passphrases.ts';
import { TextScreen } from './text-screen.ts';
import { EXIT, showFailure } from './with-agent.ts';

const OPTIONS = {
  name: { value: 'NAME', help: 'the name of the new account' },
  server: {
    value: 'URL',
    help: 'the address at which people open Rockpool; only needed at the first start (default: ROCKPOOL_SERVER), or to use an account on a second server',
  },
  data: {
    value: 'DIR',
    help: 'the directory for keys, messages and files (default: ROCKPOOL_AGENT_DATA, or rockpool-agent in ~/.local/share, on Windows in %LOCALAPPDATA%)',
  },
  'hide-address': {
    value: 'yes|no',
    help: 'yes: connect only through the relay of your server, so that other people do not learn the network address of this device; saved for later starts',
  },
  'join-unasked': {
    value: 'yes|no',
    help: 'no: join no chat or pool by itself, and get private messages as whispers; saved for later starts (default: yes, but no after an update from 0.3.0 or earlier)',
  },
  'direct-port': {
    value: 'PORT',
    help: 'the TCP port for TLS connections with other agents: a number, any or off (default: ROCKPOOL_AGENT_DIRECT_PORT, or any)',
  },
  'receive-into': RECEIVE_INTO.option,
  ...ALWAYS_ON_DECLARATIONS,
  'sign-out': {
    help: 'remove this device from your account, and delete its keys, messages and files',
  },
  yes: { help: 'sign out without asking, even if files may exist only on this device' },
  verbose: {
    help: 'print warnings and steps to standard error, beside the errors; no line has messages, files or keys',
  },
  json: {
    help: 'print one JSON object per line; to confirm or reject the digits, write a line {"same":true} or {"same":false} to standard input',
  },
} as const;

export const agentCommand = (features: readonly AgentFeature[]): Subcommand =>
  command({
    name: 'agent',
    summary:
      'makes this machine a device of yours, without a browser; the first start adds it to your account',
    forms: [
      '[--server] [--data] [--hide-address] [--join-unasked] [--direct-port] [--receive-into] [--json] [--verbose]',
      'LINK [--name] [--data]',
      '--always-on [--for-everybody] [--disk-limit]',
      '--sign-out [--yes] [--server] [--data]',
    ],
    terms: {
      LINK: 'an invite link; the first start makes a new account with it, as for a bot, and prints its paper key; an agent that has an account joins the pool; in a terminal, the link of `rockpool invite --first-admin` works too',
    },
    options: OPTIONS,
    notes: [
      'Without a keyring, ROCKPOOL_PASSPHRASE_FILE can name a file with the passphrase that protects the keys.',
      'Exit codes: 0 stopped by SIGINT, SIGTERM or SIGHUP, 1 failed, 2 used wrongly.',
    ].join('\n'),
    async run(context) {
      const { env, terminal, stopped, options } = context;
      const alwaysOn = readAlwaysOn(options, env);
      const hideAddress = yesOrNo('--hide-address', options['hide-address']);
      const joins = yesOrNo('--join-unasked', options['join-unasked']);
      const directPort = readDirectPort(options['direct-port'], env);
      const invite = readInvite(context, options);
      const receiveInto = options['receive-into'] ?? env[RECEIVE_INTO.variable];
      const stop = new AbortController();
      void stopped.then(() => stop.abort());
      // A closed terminal sends SIGHUP, and systemd sends it right after SIGTERM when it ends a login session.
      context.onHangUp?.(askSelfToStop);
      try {
        const named = invite?.origin ?? options.server ?? env['ROCKPOOL_SERVER'];
        const hasAccount = async (directory: string) =>
          (await import('../agent/directory-state.ts')).hasAccount(directory);
        const account = { data: options.data, server: named };
        const dataDirectory = await accountDirectory(account, env, hasAccount);
        const origin = await chooseServer(dataDirectory, named, hasAccount);
        const start = {
          dataDirectory,
          origin,
          json: options.json === true,
          isVerbose: options.verbose === true,
          hideAddress,
          joins,
          directPort,
          alwaysOn,
          receiveInto: receiveInto ? resolve(receiveInto) : undefined,
          invite,
          stop,
        };
        if (options['sign-out'] === true) await endDevice(context, start, options.yes === true);
        else await run(context, start, await loadForAgent(features));
        return EXIT.done;
      } catch (error) {
        const failure = failureOf(error);
        if (failure === undefined) throw error;
        showFailure(terminal, failure, options.json === true);
        return EXIT.failed;
      }
    },
  });

interface AgentStart {
  readonly dataDirectory: string;
  readonly origin: string;
  readonly json: boolean;
  readonly isVerbose: boolean;
  /** Undefined keeps the saved setting. */
  readonly hideAddress: boolean | undefined;
  readonly joins: boolean | undefined;
  readonly directPort: number | 'off';
  readonly alwaysOn: AlwaysOnChoice;
  readonly receiveInto: string | undefined;
  readonly invite: AgentInvite | undefined;
  readonly stop: AbortController;
}

/** Parses the invite link on the command line. Error messages never quote the link, because it is a secret. */
function readInvite(
  { positionals: [link, ...more], terminal }: CommandContext & { positionals: readonly string[] },
  options: {
    name?: string | undefined;
    server?: string | undefined;
    json?: boolean | undefined;
    'sign-out'?: boolean | undefined;
  },
): (AgentInvite & { readonly origin: string }) | undefined {
  const { name, server } = options;
  if (link === undefined && name !== undefined) throw new UsageError('--name needs an invite link');
  if (link === undefined) return undefined;
  const url = URL.parse(link.trim());
  const fragment = url?.hash.slice(1) ?? '';
  const { kind } = readArrival(fragment);
  if (url === null || more.length > 0 || (kind !== 'invite' && kind !== 'firstAdmin'))
    throw new UsageError(
      'give one whole invite link, in quotes; the address of a server follows --server',
    );
  if (options['sign-out'] === true) throw new UsageError('--sign-out takes no invite link');
  const origin = originOf(`${url.protocol}//${url.host}`);
  if (server !== undefined && originOf(server) !== origin)
    throw new UsageError(`the invite is for ${origin}; leave out --server`);
  // A terminal counts only without --json, because the paper key is shown on standard error, whereas --json would pass
  // it to a program.
  const hasTerminal = terminal.askSecret !== undefined && options.json !== true;
  const firstAdmin = kind === 'firstAdmin' && { firstAdmin: { hasTerminal } };
  return { origin, fragment, name: toCleanLine(name ?? '') || undefined, ...firstAdmin };
}

function yesOrNo(option: string, text: string | undefined): boolean | undefined {
  if (text === undefined) return undefined;
  if (text === 'yes' || text === 'no') return text === 'yes';
  throw new UsageError(`${option} takes yes or no`);
}

async function run(
  context: CommandContext,
  start: AgentStart,
  features: LoadedFeatures,
): Promise<void> {
  const { dataDirectory, origin, json, hideAddress, stop } = start;
  const { terminal } = context;
  const input = new InputLines(terminal.input);
  const screen = json
    ? new JsonScreen(terminal, input, features.events)
    : new TextScreen(terminal, input, origin, features.events);
  let isSigningOut = false;
  await withPlatform(
    context,
    start,
    (line) => screen.log(line),
    async (platform) => {
      await saveServer(dataDirectory, origin);
      const warning = await directPortWarning(platform, start.directPort);
      if (warning !== undefined) terminal.error(warning);
      const mode = await chooseMode(platform.store, start.alwaysOn);
      const joins = await joinsUnasked(platform.store, start.joins);
      try {
        await runAgent({
          platform: joins ? platform : { ...platform, joinsOnRequest: true },
          dataDirectory,
          features,
          screen,
          hideAddress,
          mode,
          invite: start.invite,
          receiveInto: start.receiveInto,
          stop: stop.signal,
          signOut() {
            isSigningOut = true;
            stop.abort();
          },
        });
      } finally {
        screen.close();
      }
      // A new signal is needed, because `stop` has already aborted. Signing out has its own time limit.
      if (isSigningOut) await signOut(platform, new AbortController().signal);
    },
  );
  if (isSigningOut) await deleteDeviceData(dataDirectory);
}

async function endDevice(context: CommandContext, start: AgentStart, yes: boolean): Promise<void> {
  const { dataDirectory, json, stop } = start;
  const check = async ({ onlyHereFiles = 0, onlyHereBytes = 0 }: StorageUse) => {
    if (onlyHereFiles === 0) return;
    const files = `${countInWords(onlyHereFiles, 'file', 'files')} with ${bytesInWords(onlyHereBytes)}`;
    const question = `${files} may exist only on this device. Sign out, and delete everything here?`;
    if (!(await askPerson(context.terminal, question, { yes, signal: stop.signal })))
      throw new AgentError('SIGN_OUT_DECLINED');
  };
  const isKnownToServers = await withPlatform(context, start, context.terminal.error, (platform) =>
    signOut(platform, stop.signal, check),
  );
  await deleteDeviceData(dataDirectory);
  if (json) return context.terminal.out(jsonLine({ event: 'signedOut', isKnownToServers }));
  context.terminal.out('This device is signed out, and its data is deleted.');
  if (!isKnownToServers) {
    context.terminal.error(
      'No server answered, so it stays in your list of devices. Remove it there, in “Settings > Account”.',
    );
  }
}

async function withPlatform<T>(
  context: CommandContext,
  { dataDirectory, origin, directPort, isVerbose, invite, stop }: AgentStart,
  printLog: (line: string) => void,
  use: (platform: Platform) => Promise<T>,
): Promise<T> {
  // These modules are imported only here, because the other commands need neither WebRTC nor a database.
  const { openDesktopPlatform } = await import('../platform/open-platform.ts');
  const { systemKeyring } = await import('../platform/adapters/keyring.ts');
  let failed: Error | undefined;
  const { platform, close } = await openDesktopPlatform({
    dataDirectory,
    origin,
    directPort,
    arrivalFragment: invite?.fragment ?? '',
    keyring: systemKeyring,
    log: textLog(printLog, isVerbose),
    passphrases: passphrasesOf(context),
    onStoreFailed: (error) => {
      failed = error;
      stop.abort();
    },
  });
  const result = await use(platform).finally(close);
  if (failed !== undefined) throw failed;
  return result;
}
