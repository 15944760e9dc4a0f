// Implements `rockpool open`, which shows the web client's interface in a window, for the account and the files of the
// agent.

import { resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { OptionValues } from '@rockpool/cli';
import { type CommandContext, command, UsageError } from '@rockpool/cli';
import { canShowWindows } from '@rockpool/system/browsers';
import { EXIT, showFailure, withAgent } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { plainLine } from '../../platform/plain-text.ts';
import { accountDirectory, originOf, savedServer } from '../../platform/settings.ts';
import { install, notify, startAtLogin, uninstall } from './desktop-entries.ts';
import { WINDOW } from './requests.ts';
import { showWindow } from './show-window.ts';
import { endWaitAtLogin, ensureAgent, ensureAgentAtLogin, isRunning } from './start-agent.ts';

const OPTIONS = {
  browser: {
    value: 'PROGRAM',
    help: 'a browser with an app mode, or default for a tab in your default browser (default: ROCKPOOL_BROWSER, or Chromium, Chrome or Edge if one is installed)',
  },
  print: { help: 'print an address that opens one window within two minutes; keep it secret' },
  background: { help: 'only start the agent' },
  quit: { help: 'stop the agent; it goes on running when its window is closed' },
  install: { help: 'add Rockpool to the menu, and let it open rockpool: links' },
  'at-login': {
    value: 'WHAT',
    help: 'what starts when you log in: window, agent or nothing',
  },
  uninstall: { help: 'undo --install and --at-login' },
  notify: { help: 'show errors as notifications too' },
  server: { value: 'URL', help: 'your account on this server, if this machine has several' },
  data: { value: 'DIR', help: 'the data directory of the agent (default: ROCKPOOL_AGENT_DATA)' },
} as const;

const QUIT_POLL_MS = 50;
const ASKED_IN_WINDOW = [
  ...['WINDOW_NO_ACCOUNT', 'WINDOW_SIGNED_OUT', 'AGENT_REMOVED'],
  ...['AGENT_PASSPHRASE_NEEDED', 'AGENT_KEYRING_EMPTY', 'AGENT_KEYRING_LOCKED'],
];

type Options = OptionValues<typeof OPTIONS>;

export const openCommand = command({
  name: 'open',
  summary:
    'shows your pools in a window, which this computer serves; starts the agent if none runs',
  forms: [
    '[LINK] [--browser] [--print] [--server] [--data]',
    '--background|--quit',
    '--install|--uninstall|--at-login',
  ],
  terms: {
    LINK: 'an invite, or the address of a pool or message: https://… or rockpool://…',
  },
  options: OPTIONS,
  notes:
    'Exit codes: 0 done, 1 failed, 2 used wrongly, 3 no agent running or not linked, 130 interrupted.',
  async run(given) {
    const { options, positionals } = given;
    const { print, background, quit, uninstall } = options;
    const isSetup = options.install || options['at-login'] !== undefined;
    const tasks = [print || positionals.length > 0, background, quit, isSetup, uninstall];
    if (positionals.length > 1) throw new UsageError('give at most one link');
    if (tasks.filter(Boolean).length > 1) throw new UsageError('these do not go together');
    const context = withTray(options.notify ? notifying(given) : given, options);
    try {
      if (quit) return await quitAgent(context, options);
      if (!isSetup && !uninstall) return await open(context, options, positionals[0]);
      await setUp(context, options);
      return EXIT.done;
    } catch (error) {
      const failure = failureOf(error);
      if (failure === undefined) {
        // The error is shown as a notification, because a menu entry would otherwise seem to do nothing.
        if (options.notify) context.terminal.error(String(error));
        throw error;
      }
      // A missing account causes no notification, because the Debian package starts this command at every user's login,
      // including users who have never used Rockpool.
      const isUnused = background && failure.code === 'WINDOW_NO_ACCOUNT';
      showFailure((isUnused ? given : context).terminal, failure, false);
      return failure.code === 'WINDOW_NO_ACCOUNT' ? EXIT.noAgent : EXIT.failed;
    }
  },
});

async function open(context: CommandContext, options: Options, text: string | undefined) {
  const { env, terminal, stopped } = context;
  // The module is imported lazily, because it loads the protocol package, which other commands do not need.
  const link = text === undefined ? undefined : (await import('./read-link.ts')).readLink(text);
  const server = options.server ?? link?.origin;
  const data = await accountDirectory({ data: options.data, server }, env);
  const interrupted = new AbortController();
  void stopped.then(() => interrupted.abort());
  const browser = options.browser ?? env['ROCKPOOL_BROWSER'];
  try {
    // A link may choose among the accounts of this computer, but never leads to another server.
    if (link !== undefined && link.origin !== (await savedServer(data))) {
      const hasAccount = await savedServer(await accountDirectory(options, env));
      if (hasAccount) throw new AgentError('LINK_ELSEWHERE', `It leads to ${link.origin}.`);
      throw new AgentError('WINDOW_NO_ACCOUNT');
    }
    const ensure = options.background && options.notify ? ensureAgentAtLogin : ensureAgent;
    if ((await ensure(data, context, interrupted.signal)) && !options.print) {
      terminal.out('The agent runs in the background now. To stop it: rockpool open --quit');
    }
  } catch (error) {
    if (!asksInWindow(context, options, failureOf(error)?.code)) throw error;
    const { firstStart } = await import('./first-start/first-start.ts');
    const hasStarted = await firstStart({
      ...{ dataDirectory: data, browser, env, interrupted: interrupted.signal },
      link: link ?? (server === undefined ? undefined : { origin: originOf(server) }),
      tell: terminal.error,
    });
    return hasStarted ? EXIT.done : EXIT.noAgent;
  }
  if (options.background) return EXIT.done;
  return withAgent(context, { data }, async ({ agent }) => {
    const fragment = link?.fragment === undefined ? {} : { fragment: link.fragment };
    const address = await agent.request(WINDOW.window, { ...fragment });
    if (options.print) return terminal.out(address);
    const opened = () => agent.request(WINDOW.windowOpened, {});
    await showWindow({ address, dataDirectory: data, browser, env, opened });
  });
}

/**
 * Returns true if a window should ask for what is missing. Only a person is asked, either at a terminal or through a
 * desktop entry, which passes --notify. A program gets the error instead.
 */
function asksInWindow({ terminal, env }: CommandContext, options: Options, code = ''): boolean {
  const isPerson = options.notify || terminal.interactive;
  if (options.print || !isPerson || !canShowWindows(env)) return false;
  // A start at login must not bother people who have never used Rockpool.
  if (options.background) return code === 'AGENT_PASSPHRASE_NEEDED';
  return ASKED_IN_WINDOW.includes(code);
}

async function quitAgent(context: CommandContext, { data, server }: Options): Promise<number> {
  await endWaitAtLogin(await accountDirectory({ data, server }, context.env));
  return withAgent(context, { data, server }, async ({ agent, signal }) => {
    const staying = await agent.request(WINDOW.quit, {});
    for (const line of staying) context.terminal.error(plainLine(line));
    const directory = agent.dataDirectory;
    const { isInUse } = await import('../../agent/directory-state.ts');
    const pause = () => setTimeout(QUIT_POLL_MS, null, { signal });
    while (await isRunning(directory)) await pause();
    // The wait also ends if an agent listens again, because that is a new agent that something else has started.
    while ((await isInUse(directory)) && !(await isRunning(directory))) await pause();
    context.terminal.out('The agent has stopped.');
  });
}

async function setUp({ env, terminal }: CommandContext, options: Options): Promise<void> {
  if (options.uninstall) return terminal.out(await uninstall(env));
  const what = options['at-login'];
  if (what !== undefined && what !== 'window' && what !== 'agent' && what !== 'nothing') {
    throw new UsageError('--at-login takes window, agent or nothing');
  }
  const data = options.data ?? env['ROCKPOOL_AGENT_DATA'];
  const browser = options.browser ?? env['ROCKPOOL_BROWSER'];
  const kept = [
    ...(data ? ['--data', resolve(data)] : []),
    ...(options.server ? ['--server', originOf(options.server)] : []),
    ...(browser ? ['--browser', browser] : []),
  ];
  if (options.install) terminal.out(await install(env, kept));
  if (what !== undefined) terminal.out(await startAtLogin(env, what, kept));
}

/**
 * Sets the variables that an agent started by this command inherits. With --print there is no tray, because the person
 * may not be sitting at this computer.
 */
function withTray(context: CommandContext, { print, browser }: Options): CommandContext {
  const tray = !print && { ROCKPOOL_AGENT_TRAY: context.env['ROCKPOOL_AGENT_TRAY'] || 'on' };
  return {
    ...context,
    env: { ...context.env, ...tray, ...(browser && { ROCKPOOL_BROWSER: browser }) },
  };
}

function notifying(context: CommandContext): CommandContext {
  const { env, terminal } = context;
  const error = (text: string) => {
    terminal.error(text);
    notify(env, text);
  };
  return { ...context, terminal: { ...terminal, error } };
}
