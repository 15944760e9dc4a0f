// Shows why a sign-in has failed.

import type { ComponentProps } from 'react';
import { Failure } from '../../../ui/failure.tsx';
import { contentOnUse } from '../../../ui/on-use.tsx';

const RemoveDevices = contentOnUse(async () => (await import('./make-room.tsx')).RemoveDevices);

/** If the account has the maximum number of devices, a dialog lets the person choose some to remove. */
export function SignInFailure(props: ComponentProps<typeof RemoveDevices>) {
  return props.error.devices ? <RemoveDevices {...props} /> : <Failure error={props.error} />;
}
