// A hook for changes to the account, which the person confirms with a passkey or with the paper key.

import type { ActionError, ActionResult } from '@rockpool/client-core';
import { useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { inLatin } from '../../ui/typed-code.ts';
import { useAction } from '../../ui/use-action.ts';
import { PaperKeyField } from './paper-key-field.tsx';
import { markOwnUse } from './seen-paper-key-use.ts';
import { t } from './texts.ts';

interface Change {
  readonly call: (paperKey?: string) => Promise<ActionResult>;
  readonly onDone?: (() => unknown) | undefined;
}

const PASSKEY_PROMPT_ERRORS: readonly ActionError['code'][] = [
  'PASSKEY_CANCELLED',
  'PASSKEY_UNAVAILABLE',
];

/**
 * `change` runs a change to the account that a passkey confirms. It asks for the paper key if no passkey can confirm,
 * and offers the paper key after a failed prompt. `run` is for actions that only a passkey can confirm. `outcome`
 * renders the request for the paper key, or the failure.
 */
export function useAccountChange() {
  const { me } = useView();
  const action = useAction();
  const [last, setLast] = useState<Change>();
  const [isAsking, setAsking] = useState(false);
  const { busy, error } = action;
  const run: typeof action.run = (call) => {
    setLast(undefined);
    return action.run(call);
  };
  const change = async (call: Change['call'], onDone?: Change['onDone']) => {
    setLast({ call, onDone });
    const done = await action.run(() => call());
    if (done.ok) return void (await onDone?.());
    if (done.error.code === 'PAPER_KEY_NEEDED') ask();
  };
  const ask = () => {
    action.forgetError();
    setAsking(true);
  };
  const changeByPaper = (call: Change['call'], onDone?: Change['onDone']) => {
    setLast({ call, onDone });
    ask();
  };
  const offersPaper =
    last && me?.paperKeyMs !== undefined && error && PASSKEY_PROMPT_ERRORS.includes(error.code);
  const outcome = (
    <>
      {error !== undefined && <Failure error={error} />}
      {offersPaper && (
        <Button variant="quiet" onClick={ask}>
          {t('byPaper.instead')}
        </Button>
      )}
      {isAsking && last && <ConfirmWithPaperKey {...last} onClose={() => setAsking(false)} />}
    </>
  );
  return { busy, run, change, changeByPaper, outcome };
}

export type AccountChanges = ReturnType<typeof useAccountChange>;

function ConfirmWithPaperKey({ call, onDone, onClose }: Change & { readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [typed, setTyped] = useState('');
  const confirm = async () => {
    const before = rockpool.view().me?.paperKeyUsedMs;
    if (busy || !(await run(() => call(inLatin(typed)))).ok) return;
    const { me } = rockpool.view();
    if (me !== undefined && me.paperKeyUsedMs !== before) markOwnUse(me);
    onClose();
    await onDone?.();
  };
  return (
    <Dialog title={t('byPaper.title')} onClose={onClose}>
      <form
        className="dialog-form"
        onSubmit={(event) => {
          event.preventDefault();
          void confirm();
        }}
      >
        <p>{t('byPaper.lead')}</p>
        {error !== undefined && <Failure error={error} />}
        <PaperKeyField typed={typed} onChange={setTyped} />
        <div className="dialog-actions">
          <Button onClick={onClose}>{t('cancel')}</Button>
          <Button variant="primary" type="submit" busy={busy}>
            {t('byPaper.confirm')}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
