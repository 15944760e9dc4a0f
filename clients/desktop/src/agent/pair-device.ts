// Pairs this device with an account: shows codes until one is used on another device, then asks the person whether both
// devices show the same digits.

import type { LinkingView, Rockpool } from '@rockpool/client-core';
import { AgentError } from '../platform/agent-errors.ts';
import { ReportedError } from '../platform/failure.ts';

/** Pairing fails after this many codes have expired unused. */
const CODES_MAX = 10;

export interface PairingDialog {
  /** Is called for every step of pairing. */
  show(linking: LinkingView): void;
  /**
   * Asks whether the other device shows the same digits. Resolves to undefined if there is nobody to ask. `signal`
   * aborts when the answer is no longer needed.
   */
  confirmDigits(digits: string, signal: AbortSignal): Promise<boolean | undefined>;
}

/** Resolves when this device belongs to an account. Rejects with AgentError or ReportedError. */
export async function pairDevice(rockpool: Rockpool, dialog: PairingDialog): Promise<void> {
  for (let codes = 0; codes < CODES_MAX; codes++) {
    const failure = await showCode(rockpool, dialog);
    if (failure === undefined) return;
    if (failure !== 'unused') throw failure;
  }
  throw new AgentError('AGENT_LINK_UNUSED');
}

async function showCode(
  rockpool: Rockpool,
  dialog: PairingDialog,
): Promise<'unused' | Error | undefined> {
  const ended = new AbortController();
  let shown: LinkingView | undefined;
  let isCodeUsed = false;
  let unanswered = false;
  const onView = () => {
    const { linking } = rockpool.view();
    if (linking === undefined || linking === shown) return;
    shown = linking;
    dialog.show(linking);
    if (linking.step !== 'comparing' || isCodeUsed) return;
    isCodeUsed = true;
    if (linking.answered) return;
    dialog.confirmDigits(linking.digits, ended.signal).then(
      (same) => {
        if (ended.signal.aborted) return;
        unanswered = same === undefined;
        if (same === undefined) rockpool.cancelLinking();
        else rockpool.answerDigits(same);
      },
      () => rockpool.cancelLinking(),
    );
  };
  const unsubscribe = rockpool.subscribe(onView);
  try {
    const linked = rockpool.linkThisDevice();
    onView();
    const result = await linked;
    if (result.ok) return undefined;
    if (unanswered) return new AgentError('AGENT_LINK_UNANSWERED');
    const unused = result.error.code === 'LINK_TIMEOUT' && !isCodeUsed;
    return unused ? 'unused' : new ReportedError(result.error);
  } finally {
    ended.abort();
    unsubscribe();
  }
}
