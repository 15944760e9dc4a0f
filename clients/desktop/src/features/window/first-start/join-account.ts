// Adds this computer to an account. The passkey works only in a browser at the server's address, so the person confirms
// in that browser.

import { createRockpool, type Rockpool } from '@rockpool/client-core';
import { joinsUnasked } from '../../../agent/joins-unasked.ts';
import { pairDevice } from '../../../agent/pair-device.ts';
import { unlessRefused, waitForViewUpTo } from '../../../agent/wait-for-view.ts';
import { systemKeyring } from '../../../platform/adapters/keyring.ts';
import type { PassphrasePort } from '../../../platform/adapters/master-key.ts';
import { AgentError } from '../../../platform/agent-errors.ts';
import { openDesktopPlatform } from '../../../platform/open-platform.ts';
import { saveServer } from '../../../platform/settings.ts';
import type { Questions } from './questions.ts';

const SERVER_WAIT_MS = 15_000;

export interface Joining {
  readonly questions: Questions;
  readonly dataDirectory: string;
  readonly origin: string;
  /** This is the fragment of an invite link. The person first accepts the invite in the browser. */
  readonly invite: string | undefined;
  readonly passphrases: PassphrasePort;
  openInBrowser(address: string): void;
}

/**
 * Resolves when the computer has joined the account. Also resolves, without an account, if the person wants to use
 * another invite.
 */
export async function joinAccount(joining: Joining): Promise<void> {
  const { questions, dataDirectory, origin, passphrases } = joining;
  const storeFailed = Promise.withResolvers<never>();
  const { platform, close } = await openDesktopPlatform({
    ...{ dataDirectory, origin, passphrases, keyring: systemKeyring },
    directPort: 'off',
    onStoreFailed: storeFailed.reject,
  });
  const rockpool = createRockpool(platform);
  const join = async () => {
    // The call comes first, so that a store that this short run leaves half filled is not mistaken for the store of an
    // earlier release.
    await joinsUnasked(platform.store);
    const engine = { rockpool, clock: platform.clock };
    void questions.show({ kind: 'looking', host: new URL(origin).host });
    const isOnline = await waitForViewUpTo(
      SERVER_WAIT_MS,
      engine,
      questions.closed,
      unlessRefused((view) => (view.server.status === 'online' ? true : undefined)),
    );
    if (!isOnline) throw new AgentError('WINDOW_NO_SERVER');
    await saveServer(dataDirectory, origin);
    if (await leadThroughInvite(joining)) await pair(rockpool, joining);
  };
  await Promise.race([join(), storeFailed.promise]).finally(() => rockpool.stop().finally(close));
}

/** Guides the person through accepting the invite. Resolves to false if the person goes back. */
async function leadThroughInvite({ questions, origin, invite, openInBrowser }: Joining) {
  if (invite === undefined) return true;
  const { host } = new URL(origin);
  for (let isOpened = false; ; isOpened = true) {
    const answer = await questions.ask({ kind: 'invite', host, isOpened });
    if (answer !== 'browser') return answer === 'next';
    openInBrowser(`${origin}/#${invite}`);
  }
}

async function pair(rockpool: Rockpool, { questions, origin, openInBrowser }: Joining) {
  const { host } = new URL(origin);
  const cancel = () => rockpool.cancelLinking();
  const digits = { answer: (_isSame: boolean) => {} };
  questions.onAnswer = (answer) => {
    const { linking } = rockpool.view();
    if (answer === 'cancel') cancel();
    else if (answer !== 'browser') digits.answer(answer === 'same');
    else if (linking?.step === 'waiting') openInBrowser(linking.link);
  };
  questions.closed.addEventListener('abort', cancel);
  await pairDevice(rockpool, {
    show: (pairing) => void questions.show({ kind: 'pairing', host, pairing }),
    confirmDigits: () =>
      new Promise((resolve) => {
        digits.answer = resolve;
      }),
  }).finally(() => questions.closed.removeEventListener('abort', cancel));
}
