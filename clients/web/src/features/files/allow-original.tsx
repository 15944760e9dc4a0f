import type { FileEntry, Id } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { permissionQuestion } from '../../platform/adapters/stored-originals.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import type { ActionState } from '../../ui/use-action.ts';
import { t } from './texts.ts';

/** After a restart, a browser reads an original only when the person has allowed it again. */
export function AllowOriginal(props: {
  readonly entry: FileEntry;
  readonly poolId: Id;
  readonly action: ActionState;
}) {
  const { rockpool } = useServices();
  const { entry, poolId, action } = props;
  const [question, setQuestion] = useState<{ readonly ask: (() => Promise<void>) | undefined }>();
  useEffect(() => {
    void permissionQuestion(entry.size).then((ask) => setQuestion({ ask }));
  }, [entry.size]);
  const ask = question?.ask;
  if (ask === undefined) return null;
  // Opening the file makes the engine look for the original.
  const allow = () => ask().then(() => rockpool.openFile(poolId, entry.id));
  return (
    <Button look="quiet" busy={action.busy} onClick={() => action.run(allow)}>
      {t('allowOriginal')}
    </Button>
  );
}
