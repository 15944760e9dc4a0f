// The components for joining a pool that are shown to people both with and without an account.

import { DISPLAY_NAME_BYTES_MAX } from '@rockpool/protocol';
import { TextField } from './field.tsx';
import type { InviteNames } from './invitation.ts';
import { t } from './texts.ts';

/** Warns that the names in an invite are unverified, because anybody can write any name into a link. */
export function UncheckedNames({ names }: { readonly names: InviteNames }) {
  return names && <p className="soft small">{t('invited.unchecked')}</p>;
}

/** The name is required, because other members would otherwise see a generated name. */
export function NameField(props: {
  readonly name: string;
  readonly onChange: (name: string) => void;
}) {
  return (
    <TextField
      label={t('yourName')}
      required
      pattern=".*\S.*"
      value={props.name}
      bytesMax={DISPLAY_NAME_BYTES_MAX}
      autoCapitalize="words"
      onChange={({ target }) => props.onChange(target.value)}
    />
  );
}
