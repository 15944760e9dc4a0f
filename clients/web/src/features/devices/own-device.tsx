import type { OwnDeviceView } from '@rockpool/client-core';
import { Pencil } from 'lucide-react';
import { Button, IconButton } from '../../ui/button.tsx';
import { lastSeenInWords, timeInWords } from '../../ui/words.ts';
import { DEVICE_KINDS } from './device-kinds.ts';
import { ownDeviceName } from './own-device-name.ts';
import '../../ui/two-lines.css';

const date = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'long' });

/** One of the account's devices in the list. */
export function OwnDevice(props: {
  readonly device: OwnDeviceView;
  /** All devices of the account. */
  readonly devices: readonly OwnDeviceView[];
  readonly onRename: () => void;
  readonly onRemove: () => void;
}) {
  const { device, onRename, onRemove } = props;
  const { Icon } = DEVICE_KINDS[device.kind];
  const { name, idEnd, full } = ownDeviceName(device, props.devices);
  return (
    <li className="own-device">
      <Icon aria-hidden="true" />
      <div>
        <p className="own-device-title">
          <strong className="two-lines">{name}</strong>
          {device.isThis && <span className="own-device-mark">this device</span>}
          {!device.isThis && device.online && <span className="own-device-mark">online</span>}
        </p>
        <p className="soft small">
          {arrivalInWords(device, idEnd !== undefined)}
          {idEnd !== undefined && ` · ${idEnd}`}
          {device.lastSeenMs !== undefined &&
            ` · ${lastSeenInWords(device.lastSeenMs, Date.now())}`}
        </p>
      </div>
      {device.isThis && (
        <IconButton label="Rename this device" icon={<Pencil />} onClick={onRename} />
      )}
      <Button
        look="quiet"
        aria-label={device.isThis ? undefined : `Remove ${full}`}
        onClick={onRemove}
      >
        {device.isThis ? 'Sign out' : 'Remove'}
      </Button>
    </li>
  );
}

function arrivalInWords(device: OwnDeviceView, withTime: boolean): string {
  if (device.isTemporary) return `Borrowed, until ${timeInWords(device.expiryMs)}`;
  const time = withTime ? `, ${timeInWords(device.addedMs)}` : '';
  const how = device.isByPaperKey ? ' with the paper key' : '';
  return `Added ${date.format(device.addedMs)}${time}${how}`;
}
