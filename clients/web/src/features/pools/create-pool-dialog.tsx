import type { Id } from '@rockpool/client-core';
import { Dialog } from '../../ui/dialog.tsx';
import { CreatePoolForm } from './create-pool-form.tsx';
import { t } from './texts.ts';

export function CreatePoolDialog(props: {
  readonly onClose: () => void;
  readonly onOpen: (poolId: Id) => void;
}) {
  return (
    <Dialog title={t('newPool')} onClose={props.onClose}>
      <CreatePoolForm
        onCreated={(poolId) => {
          props.onClose();
          props.onOpen(poolId);
        }}
      />
    </Dialog>
  );
}
