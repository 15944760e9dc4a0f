import type { ComponentProps } from 'react';
import { Failure } from '../../../ui/failure.tsx';
import { contentOnUse } from '../../../ui/on-use.tsx';

const RemoveDevices = contentOnUse(async () => (await import('./make-room.tsx')).RemoveDevices);

/** Why a sign-in has failed. At the limit of devices, the person chooses some to remove. */
export function SignInFailure(props: ComponentProps<typeof RemoveDevices>) {
  return props.error.devices ? <RemoveDevices {...props} /> : <Failure error={props.error} />;
}
