// Asks the person, in a window, for whatever the agent still needs in order to run: a server, an account, or the
// passphrase.

import { once } from 'node:events';
import type { Environment } from '@rockpool/cli';
import type { FirstStartFailure } from '@rockpool/client-core/window';
import { AgentConnection } from '../../../agent/control-client.ts';
import { hasAccount } from '../../../agent/directory-state.ts';
import { systemClock } from '../../../platform/adapters/clock.ts';
import type { PassphrasePort } from '../../../platform/adapters/master-key.ts';
import { deleteDeviceData } from '../../../platform/data-directory.ts';
import { failureOf } from '../../../platform/failure.ts';
import { chooseServer, savedServer } from '../../../platform/settings.ts';
import { PageServer } from '../page-server.ts';
import { type OpenedLink, readLink } from '../read-link.ts';
import { WINDOW } from '../requests.ts';
import { showWindow } from '../show-window.ts';
import { ensureAgent } from '../start-agent.ts';
import { joinAccount } from './join-account.ts';
import { Questions } from './questions.ts';

/** After these errors, the stored data is of no use to this device any more. */
const NEEDS_NEW_START = ['AGENT_REMOVED', 'AGENT_KEYRING_EMPTY'];
const WRONG_PASSPHRASE = ['AGENT_PASSPHRASE_WRONG', 'AGENT_PASSPHRASE_UNFIT'];
const NO_ACCOUNT = ['WINDOW_NO_ACCOUNT', 'WINDOW_SIGNED_OUT'];

export interface FirstStart {
  readonly dataDirectory: string;
  /**
   * This is the link that was passed to `rockpool open`. Any web page can pass a link, so the person must confirm the
   * link's server.
   */
  readonly link: OpenedLink | undefined;
  readonly browser: string | undefined;
  readonly env: Environment;
  readonly interrupted: AbortSignal;
  tell(line: string): void;
}

/** Resolves to true when the window shows the agent's pools, and to false if the person closes the window first. */
export async function firstStart(start: FirstStart): Promise<boolean> {
  const questions = new Questions();
  start.interrupted.addEventListener('abort', () => questions.close());
  const server = await PageServer.start({
    clock: systemClock,
    admit: (socket, admission) => questions.admit(socket, admission),
  });
  const setup = new Setup(start, questions);
  try {
    const { address, used } = server.invite();
    await showWindow({ ...start, address, opened: () => used });
    await setup.run();
    const agent = await AgentConnection.open(start.dataDirectory);
    const fragment = start.link?.fragment;
    const own = await agent.request(WINDOW.window, { fragment }).finally(() => agent.close());
    await questions.show({ kind: 'done', address: own });
    return true;
  } catch (error) {
    if (!questions.closed.aborted) throw error;
    return false;
  } finally {
    questions.close();
    await Promise.all([server.close(), ...setup.openings]);
  }
}

class Setup {
  /**
   * Each promise stands for an opened browser tab, and settles once the temporary file with the tab's link is deleted,
   * after the questions have ended.
   */
  readonly openings: Promise<void>[] = [];
  readonly #start: FirstStart;
  readonly #questions: Questions;
  #text: string;
  #passphrase: string | undefined;
  /** Says why the last attempt failed. The next question shows this failure. */
  #failure: FirstStartFailure | undefined;

  constructor(start: FirstStart, questions: Questions) {
    this.#start = start;
    this.#questions = questions;
    const { origin = '', fragment } = start.link ?? {};
    this.#text = fragment === undefined ? origin : `${origin}/#${fragment}`;
  }

  /** Resolves when the agent runs. Rejects if the window is closed first. */
  async run(): Promise<void> {
    const { dataDirectory, env } = this.#start;
    const terminal = { askSecret: () => this.#askPassphrase('unlock') };
    for (;;) {
      const failure = await this.#try(() =>
        ensureAgent(dataDirectory, { env, terminal }, this.#questions.closed),
      );
      if (failure === undefined) return;
      if (NO_ACCOUNT.includes(failure.code)) await this.#join();
      else if (NEEDS_NEW_START.includes(failure.code)) {
        await this.#questions.ask({ kind: 'startAnew', failure });
        // The saved server is filled in, because somebody who joined by an invite has never typed the address and may
        // not know it.
        this.#text ||= (await savedServer(dataDirectory)) ?? '';
        await deleteDeviceData(dataDirectory);
        this.#passphrase = undefined;
      } else if (WRONG_PASSPHRASE.includes(failure.code)) this.#failure = failure;
      else await this.#questions.ask({ kind: 'failed', failure });
    }
  }

  async #join(): Promise<void> {
    const { dataDirectory } = this.#start;
    const saved = await savedServer(dataDirectory);
    const failure = this.#takeFailure();
    // A mistyped passphrase is no reason to ask for the server again.
    if (!WRONG_PASSPHRASE.includes(failure.failure?.code ?? '')) {
      const text = this.#text || (saved ?? '');
      this.#text = await this.#questions.ask({ kind: 'server', text, ...failure });
    } else this.#failure = failure.failure;
    const failed = await this.#try(async () => {
      const { origin, fragment } = readTyped(this.#text);
      // A device whose sign-in has expired must keep its server, because the device's stored messages belong to that
      // server.
      await chooseServer(dataDirectory, origin, hasAccount);
      const passphrases: PassphrasePort = { ask: (purpose) => this.#askPassphrase(purpose) };
      await joinAccount({
        ...{ questions: this.#questions, dataDirectory, origin, passphrases },
        invite: fragment?.startsWith('/') ? undefined : fragment,
        openInBrowser: (address) => this.#openInBrowser(address),
      });
    });
    this.#failure = failed?.code === 'LINK_CANCELLED' ? undefined : failed;
  }

  async #askPassphrase(purpose: 'choose' | 'unlock'): Promise<string> {
    const kind = purpose === 'choose' ? 'choosePassphrase' : purpose;
    this.#passphrase ??= await this.#questions.ask({ kind, ...this.#takeFailure() });
    return this.#passphrase;
  }

  /** Resolves to the failure, or to undefined if the work succeeds. */
  async #try(work: () => Promise<unknown>): Promise<FirstStartFailure | undefined> {
    try {
      await work();
      return undefined;
    } catch (error) {
      this.#questions.closed.throwIfAborted();
      const failure = failureOf(error);
      if (failure === undefined) throw error;
      if (WRONG_PASSPHRASE.includes(failure.code)) this.#passphrase = undefined;
      return { code: failure.code, message: failure.message };
    }
  }

  #takeFailure(): { readonly failure?: FirstStartFailure } {
    const failure = this.#failure;
    this.#failure = undefined;
    return failure === undefined ? {} : { failure };
  }

  /** If no browser opens, the person can still type the code that the window shows. */
  #openInBrowser(address: string): void {
    const ended = once(this.#questions.closed, 'abort').then(() => true);
    const shown = showWindow({ ...this.#start, address, browser: 'default', opened: () => ended });
    const tell = (error: unknown) => this.#start.tell(failureOf(error)?.message ?? String(error));
    this.openings.push(shown.catch(tell));
  }
}

/**
 * Parses a typed address. People omit `https://`, and a server on this computer uses `http://`, so a missing scheme
 * becomes `rockpool://`, which stands for either.
 */
function readTyped(text: string): OpenedLink {
  return readLink(text.includes('://') ? text : `rockpool://${text.trim()}`);
}
