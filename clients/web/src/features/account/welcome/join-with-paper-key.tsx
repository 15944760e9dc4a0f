import type { RefObject } from 'react';
import { useServices } from '../../../platform/services.ts';
import { CreatePaperKey } from '../create-paper-key.tsx';
import { t } from '../texts.ts';

/** Makes an account for a person who can make no passkey. */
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
