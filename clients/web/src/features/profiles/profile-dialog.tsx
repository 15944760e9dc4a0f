// The dialog in which a person changes their name, colour and picture for all pools.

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
import './profile-dialog.css';

export function ProfileDialog({ onClose }: { readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const me = useView().me;
  const { busy, error, run } = useAction();
  const [name, setName] = useState(me?.name ?? '');
  const isGood = name.trim() !== '' && tooLongInWords(name, DISPLAY_NAME_BYTES_MAX) === undefined;
  const [hue, setHue] = useState(me?.hue ?? 0);
  const [chosen, setChosen] = useState<SmallPicture | 'removed'>();
  const picture = chosen === 'removed' ? undefined : chosen;
  const save = async () => {
    if (chosen !== undefined) {
      const saved = await rockpool.setPicture(picture?.jpeg);
      if (!saved.ok || (name === me?.name && hue === me.hue)) return saved;
    }
    return rockpool.renameMe(name.trim(), hue);
  };
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <form
        className="dialog-form"
        onSubmit={async (event) => {
          event.preventDefault();
          const saved = await run(save);
          if (saved.ok) onClose();
        }}
      >
        <PictureField
          name={name}
          hue={hue}
          picture={chosen === undefined ? me?.picture : picture?.url}
          onChange={setChosen}
        />
        <TextField
          label={t('name')}
          value={name}
          required
          bytesMax={DISPLAY_NAME_BYTES_MAX}
          onChange={(event) => setName(event.target.value)}
        />
        <TextField
          label={t('colour')}
          type="range"
          className="profile-hue"
          style={{ color: `hsl(${hue} 55% 30%)` }}
          min={0}
          max={359}
          value={hue}
          onChange={(event) => setHue(event.target.valueAsNumber)}
        />
        <p className="soft small">{t('whoSees')}</p>
        {error !== undefined && <Failure error={error} />}
        <div className="dialog-actions">
          <Button variant="primary" type="submit" busy={busy} disabled={!isGood}>
            {t('save')}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
