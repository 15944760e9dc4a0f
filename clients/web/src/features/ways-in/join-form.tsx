// The form into which a person pastes an invite link.

import { ClipboardPaste } from 'lucide-react';
import { useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { type FoundInvite, findInvite } from './find-invite.ts';
import { t } from './texts.ts';

type Refusal = Exclude<FoundInvite, { kind: 'here' }> | { readonly kind: 'unread' };

/** Pasting is needed because an installed app has no address bar, and iOS opens all links in the browser. */
export function JoinForm() {
  const [text, setText] = useState('');
  const [refusal, setRefusal] = useState<Refusal>();
  const open = (pasted: string) => {
    const found = findInvite(pasted, location.host);
    // Setting the fragment is enough, because the page restarts when its fragment becomes a secret link.
    if (found.kind === 'here') location.replace(`#${found.fragment}`);
    else setRefusal(found);
  };
  const paste = async () => {
    try {
      open(await navigator.clipboard.readText());
    } catch {
      setRefusal({ kind: 'unread' });
    }
  };
  return (
    <form
      className="dialog-form"
      onSubmit={(event) => {
        event.preventDefault();
        open(text);
      }}
    >
      <TextField
        label={t('label')}
        hint={t('hint')}
        value={text}
        autoFocus
        autoCapitalize="none"
        spellCheck={false}
        onChange={({ target }) => {
          setText(target.value);
          setRefusal(undefined);
        }}
      />
      {refusal && <Failure error={inWords(refusal)} />}
      {text === '' ? (
        <Button variant="primary" icon={<ClipboardPaste aria-hidden="true" />} onClick={paste}>
          {t('paste')}
        </Button>
      ) : (
        <Button variant="primary" type="submit">
          {t('open')}
        </Button>
      )}
    </form>
  );
}

function inWords(refusal: Refusal) {
  const message =
    refusal.kind === 'elsewhere'
      ? t('elsewhere.message', { host: refusal.host, here: location.host })
      : t(`${refusal.kind}.message`);
  return { message, remedy: t(`${refusal.kind}.remedy`) };
}
