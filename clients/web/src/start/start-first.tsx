// Starts the page as the desktop app's setup screen, which `rockpool open` shows before an agent exists.

import type { EngineClient } from '@rockpool/client-core/remote';
import type { FirstStartStep } from '@rockpool/client-core/window';
import { PairingStep } from '../features/account/pair-this-device.tsx';
import { FirstStart } from '../features/window/first-start.tsx';
import { logged } from '../platform/log.ts';
import type { PageState } from './page.tsx';

/** Resolves to true if the page continues to the agent's window, and to false if `rockpool open` exits first. */
export function startFirst(
  { client, closed }: { readonly client: EngineClient; readonly closed: Promise<unknown> },
  show: (state: PageState) => void,
): Promise<boolean> {
  const answer = (text: string) =>
    void client.call('answer', [text]).catch(logged('An answer did not arrive.'));
  return new Promise((resolve) => {
    const onStep = (step: FirstStartStep) => {
      const pairing = step.kind === 'pairing' && (
        <PairingStep
          linking={step.pairing}
          onAnswer={(isSame) => answer(isSame ? 'same' : 'different')}
          onCancel={() => answer('cancel')}
        />
      );
      show({ kind: 'opening', screen: <FirstStart {...{ step, answer, pairing }} /> });
      if (step.kind !== 'done') return;
      resolve(true);
      location.replace(step.address);
    };
    client.call('watchStep', [onStep]).catch(logged('The first start did not begin.'));
    void closed.then(() => resolve(false));
  });
}
