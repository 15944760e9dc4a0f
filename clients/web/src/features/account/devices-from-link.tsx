import type { ClientView } from '@rockpool/client-core';
import { useState } from 'react';
import { useView } from '../../platform/services.ts';
import { DevicesDialog, type Step } from './devices-dialog.tsx';

/** Opens the dialog if the page was opened with the QR code of a new device, or with a link that a command printed. */
export function DevicesFromLink() {
  const view = useView();
  // The engine discards the link once it is used; the dialog stays open to show the result.
  const [first, setFirst] = useState(() => firstStep(view));
  return first !== undefined && <DevicesDialog first={first} onClose={() => setFirst(undefined)} />;
}

function firstStep({ arrival, me }: ClientView): Step | undefined {
  if (arrival.kind === 'newDevice') return 'adding';
  if (arrival.kind !== 'account') return undefined;
  const removing = me?.devices.find(({ deviceId }) => deviceId === arrival.deviceId);
  return removing === undefined || removing.isThis ? 'list' : { removing };
}
