import { FULL_NAME_BYTES_MAX } from '@rockpool/protocol';
import { useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { Step } from '../../ui/step.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { t } from './texts.ts';

export function RenameDevice(props: { readonly name: string; readonly onEnd: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [name, setName] = useState(props.name);
  const isGood = name.trim() !== '' && tooLongInWords(name, FULL_NAME_BYTES_MAX) === undefined;
  return (
    <Step>
      <form
        className="dialog-form"
        onSubmit={async (event) => {
          event.preventDefault();
          if ((await run(() => rockpool.renameDevice(name))).ok) props.onEnd();
        }}
      >
        <TextField
          label={t('renameLabel')}
          value={name}
          required
          bytesMax={FULL_NAME_BYTES_MAX}
          onChange={(event) => setName(event.target.value)}
        />
        {error !== undefined && <Failure error={error} />}
        <div className="dialog-actions">
          <Button onClick={props.onEnd}>{t('cancel')}</Button>
          <Button look="primary" type="submit" busy={busy} disabled={!isGood}>
            {t('save')}
          </Button>
        </div>
      </form>
    </Step>
  );
}
