// The dialog in which an owner renames a pool.

import type { PoolView } from '@rockpool/client-core';
import { POOL_NAME_BYTES_MAX } from '@rockpool/protocol';
import { useState } from 'react';
import english from '../../../messages/en/pools.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';

const t = texts('pools', english);

export function RenamePoolDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [name, setName] = useState(props.pool.name);
  const isGood = name.trim() !== '' && tooLongInWords(name, POOL_NAME_BYTES_MAX) === undefined;
  return (
    <Dialog title={t('rename')} onClose={props.onClose}>
      <form
        className="dialog-form"
        onSubmit={async (event) => {
          event.preventDefault();
          const saved = await run(() => rockpool.renamePool(props.pool.id, name.trim()));
          if (saved.ok) props.onClose();
        }}
      >
        <TextField
          label={t('newName')}
          value={name}
          required
          bytesMax={POOL_NAME_BYTES_MAX}
          onChange={(event) => setName(event.target.value)}
        />
        {error !== undefined && <Failure error={error} />}
        <Button variant="primary" type="submit" busy={busy} disabled={!isGood}>
          {t('save')}
        </Button>
      </form>
    </Dialog>
  );
}
