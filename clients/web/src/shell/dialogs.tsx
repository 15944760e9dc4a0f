// Renders the dialog that the URL names, and provides wrappers for the common conditions under which a dialog is shown.

import type { FileEntry, Id } from '@rockpool/client-core';
import { type FunctionComponent, useState } from 'react';
import { closeDialog, openDialog, usePlace } from '../platform/place/use-place.ts';
import { useView } from '../platform/services.ts';
import { DialogBack } from '../ui/dialog.tsx';
import type { DialogProps, PoolProps } from './feature.ts';
import { isFullDevice } from './rights.ts';
import { useSlots } from './slots.ts';
import { useOlderFiles } from './use-older-files.ts';

/** The dialog name `settings` is already used for the settings of a pool. */
export const SETTINGS_DIALOG = 'preferences';

const toSettings = () => openDialog(SETTINGS_DIALOG);

/** Dialogs are rendered outside the panes, so that they stay open when rotating the screen changes the number of panes. */
export function Dialogs(props: Omit<DialogProps, 'id' | 'onClose'>) {
  const { dialogs } = useSlots();
  const { dialog = '' } = usePlace();
  const [name = '', id] = dialog.split('/');
  const Named = Object.hasOwn(dialogs, name) ? dialogs[name] : undefined;
  const [shown, setShown] = useState({ dialog, before: '' });
  if (shown.dialog !== dialog) setShown({ dialog, before: shown.dialog });
  return (
    <DialogBack value={shown.before === SETTINGS_DIALOG ? toSettings : undefined}>
      {Named && <Named {...props} id={id} onClose={() => closeDialog(dialog)} />}
    </DialogBack>
  );
}

/** Wraps a dialog that needs an open pool, which may be "My devices". */
export function inPool(Shown: FunctionComponent<DialogProps & PoolProps>) {
  return ({ pool, ...rest }: DialogProps) => pool && <Shown key={pool.id} {...rest} pool={pool} />;
}

/** Wraps a dialog that needs an open pool other than "My devices". */
export function inSharedPool(Shown: FunctionComponent<DialogProps & PoolProps>) {
  return inPool(function InSharedPool(props) {
    const { ownPool } = useView();
    const { poolId = props.pool.id } = usePlace();
    return props.pool !== ownPool && props.pool.id === poolId && <Shown {...props} />;
  });
}

/** Wraps a dialog about one file of the open pool. The file's id comes from the URL. */
export function ofFile(
  Shown: FunctionComponent<{
    readonly poolId: Id;
    readonly entry: FileEntry;
    readonly onClose: () => void;
  }>,
) {
  return inPool(function OfFile({ pool, id, onClose }) {
    const entry = pool.files.find((file) => file.id === id);
    useOlderFiles(pool, entry === undefined);
    return entry && <Shown key={id} poolId={pool.id} entry={entry} onClose={onClose} />;
  });
}

/** Wraps a component so that it is hidden on a borrowed computer. */
export function notBorrowed<Props extends object>(Shown: FunctionComponent<Props>) {
  return function NotBorrowed(props: Props) {
    return isFullDevice(useView()) && <Shown {...props} />;
  };
}
