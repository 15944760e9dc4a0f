// The screen that creates an account with a paper key, for a person who cannot create a passkey.

import type { RefObject } from 'react';
import { useServices } from '../../../platform/services.ts';
import { CreatePaperKey } from '../create-paper-key.tsx';
import { t } from '../texts.ts';

export function JoinWithPaperKey(props: {
  readonly name: string;
  readonly isRestorable: boolean;
  readonly shown: RefObject<string | undefined>;
}) {
  const { rockpool } = useServices();
  return (
    <CreatePaperKey
      lead={t('paper.insteadOfPasskey')}
      shown={props.shown}
      add={(code) => rockpool.createPaperAccount(code, props.name, props.isRestorable)}
    />
  );
}
