// The dialogs with which an administrator labels, deletes, promotes and invites accounts.

import { ACCOUNT_LABEL_BYTES_MAX } from '@rockpool/protocol/limits';
import { type FormEvent, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { timeInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

interface AccountProps {
  readonly id: string;
  readonly label: string | undefined;
  /** The account's label, or else the name under which this device knows the account. */
  readonly name: string | undefined;
  readonly onClose: () => void;
}

export function LabelDialog({ id, label = '', onClose }: AccountProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [typed, setTyped] = useState(label);
  const save = async (event: FormEvent) => {
    event.preventDefault();
    if ((await run(() => rockpool.labelAccount(id, typed))).ok) onClose();
  };
  const isTooLong = tooLongInWords(typed, ACCOUNT_LABEL_BYTES_MAX) !== undefined;
  return (
    <Dialog title={t('label.account', { id })} onClose={onClose}>
      <form className="dialog-form" onSubmit={save}>
        <TextField
          label={t('label')}
          hint={t('label.hint')}
          value={typed}
          bytesMax={ACCOUNT_LABEL_BYTES_MAX}
          onChange={({ target }) => setTyped(target.value)}
        />
        {error && <Failure error={error} />}
        <Button variant="primary" type="submit" busy={busy} disabled={isTooLong}>
          {t('label.save')}
        </Button>
      </form>
    </Dialog>
  );
}

export function DeleteDialog(props: AccountProps & { readonly onDeleted: () => Promise<void> }) {
  const { id, label, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const remove = async () => {
    if (!(await run(() => rockpool.administer({ op: 'delete', account: id }))).ok) return;
    if (label !== undefined && !(await run(() => rockpool.labelAccount(id, ''))).ok) return;
    onClose();
    await props.onDeleted();
  };
  return (
    <Dialog title={t('delete.title')} onClose={onClose}>
      <Account {...props} />
      <p>{t('delete.effect')}</p>
      <p>{t('delete.stays')}</p>
      {error && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={onClose}>{t('delete.cancel')}</Button>
        <Button variant="danger" busy={busy} onClick={remove}>
          {t('delete.confirm')}
        </Button>
      </div>
    </Dialog>
  );
}

function Account({ id, name }: AccountProps) {
  return (
    <p>
      <strong>
        <bdi>{name}</bdi>
      </strong>{' '}
      <code>{id}</code>
    </p>
  );
}

export function PromoteDialog(props: AccountProps & { readonly onPromoted: () => Promise<void> }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const promote = async () => {
    if (!(await run(() => rockpool.administer({ op: 'promote', account: props.id }))).ok) return;
    props.onClose();
    await props.onPromoted();
  };
  return (
    <Dialog title={t('promote.title')} onClose={props.onClose}>
      <Account {...props} />
      <p>{t('promote.effect')}</p>
      {error && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={props.onClose}>{t('delete.cancel')}</Button>
        <Button variant="danger" busy={busy} onClick={promote}>
          {t('promote.confirm')}
        </Button>
      </div>
    </Dialog>
  );
}

/** Creates a link with which one person can register an account without being invited to a pool. */
export function InviteButton() {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [invite, setInvite] = useState<{ readonly link: string; readonly expiryMs: number }>();
  const [isCopied, setCopied] = useState(false);
  const make = async () => {
    const made = await run(() => rockpool.administer({ op: 'invite' }));
    setCopied(false);
    if (made.ok) setInvite(made.value.invite);
  };
  return (
    <div className="admin-actions">
      <Button busy={busy} onClick={make}>
        {t('invite')}
      </Button>
      {error && <Failure error={error} />}
      {invite && (
        <Dialog title={t('invite')} onClose={() => setInvite(undefined)}>
          <TextField
            label={t('invite.link')}
            hint={t('invite.hint', { time: timeInWords(invite.expiryMs) })}
            value={invite.link}
            readOnly
          />
          <Button variant="primary" onClick={async () => setCopied(await copyText(invite.link))}>
            <span aria-live="polite">{t(isCopied ? 'invite.copied' : 'invite.copy')}</span>
          </Button>
        </Dialog>
      )}
    </div>
  );
}
