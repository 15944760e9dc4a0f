// The dialog that jumps to the first message of a day, or of the next day that has a message.

import type { PoolView } from '@rockpool/client-core';
import { useState } from 'react';
import { openEntry, places } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { startOfDay } from './search-form.ts';
import { t } from './texts.ts';

export function DateDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [day, setDay] = useState('');
  const [emptyDay, setEmptyDay] = useState<string>();
  const timeMs = startOfDay(day);
  const jump = async () => {
    if (timeMs === undefined || busy) return;
    const { dialog } = places.current();
    const found = await run(() => rockpool.showFrom(props.pool.id, { timeMs }));
    // Searching a long history takes time, so the person may have closed the dialog meanwhile.
    if (!found.ok || places.current().dialog !== dialog) return;
    if (found.value.entryId === undefined) setEmptyDay(day);
    else openEntry(props.pool.id, found.value.entryId);
  };
  return (
    <Dialog title={t('date.title')} onClose={props.onClose}>
      <form
        className="dialog-form"
        onSubmit={(event) => {
          event.preventDefault();
          void jump();
        }}
      >
        <TextField
          label={t('date.day')}
          type="date"
          required
          value={day}
          onChange={({ target }) => setDay(target.value)}
        />
        <p role="status" className="soft small">
          {busy ? t('reading') : t(emptyDay === day ? 'date.nothing' : 'date.hint')}
        </p>
        {error !== undefined && <Failure error={error} />}
        <Button variant="primary" type="submit" busy={busy} disabled={timeMs === undefined}>
          {t('date.jump')}
        </Button>
      </form>
    </Dialog>
  );
}
