// The dialog in which this person chooses a different name and picture for one pool.

import type { MemberView, PoolView } from '@rockpool/client-core';
import { DISPLAY_NAME_BYTES_MAX } from '@rockpool/protocol';
import { useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { PictureField } from './picture-field.tsx';
import type { SmallPicture } from './small-picture.ts';
import { t } from './texts.ts';

export function AliasDialog(props: {
  readonly pool: PoolView;
  readonly member: MemberView;
  readonly onClose: () => void;
}) {
  const { pool, member } = props;
  const { rockpool } = useServices();
  const { me } = useView();
  const { busy, error, run } = useAction();
  const alias = member.hasAlias ? member.name : '';
  const [name, setName] = useState(alias);
  const [chosen, setChosen] = useState<SmallPicture | 'removed'>();
  const picture = chosen === 'removed' ? undefined : chosen;
  const stored = member.hasAliasPicture ? member.picture : undefined;
  const save = async () => {
    if (chosen !== undefined) {
      const saved = await rockpool.setAliasPicture(pool.id, picture?.jpeg);
      if (!saved.ok) return saved;
    }
    if (name.trim() === alias) return { ok: true, value: undefined } as const;
    return rockpool.setAlias(pool.id, name.trim() || undefined);
  };
  return (
    <Dialog title={t('alias.title')} onClose={props.onClose}>
      <form
        className="dialog-form"
        onSubmit={async (event) => {
          event.preventDefault();
          if ((await run(save)).ok) props.onClose();
        }}
      >
        <PictureField
          name={name.trim() || (me?.name ?? '')}
          hue={member.hue}
          picture={chosen === undefined ? stored : picture?.url}
          usualPicture={me?.picture}
          onChange={setChosen}
        />
        <TextField
          label={t('alias.name')}
          hint={t('alias.hint', { name: me?.name ?? '' })}
          value={name}
          bytesMax={DISPLAY_NAME_BYTES_MAX}
          onChange={({ target }) => setName(target.value)}
        />
        <p className="soft small">{t('alias.notSecret')}</p>
        {error !== undefined && <Failure error={error} />}
        <Button
          variant="primary"
          type="submit"
          busy={busy}
          disabled={tooLongInWords(name, DISPLAY_NAME_BYTES_MAX) !== undefined}
        >
          {t('save')}
        </Button>
      </form>
    </Dialog>
  );
}
