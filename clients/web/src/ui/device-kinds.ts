import type { DeviceView } from '@rockpool/client-core';
import { AppWindow, type LucideIcon, Monitor, Server, Smartphone } from 'lucide-react';
import { t } from '../features/account/texts.ts';

interface KindOfDevice {
  readonly name: string;
  readonly Icon: LucideIcon;
}

function kindOfDevice(kind: DeviceView['kind'], Icon: LucideIcon): KindOfDevice {
  return {
    Icon,
    get name() {
      return t(`kind.${kind}`);
    },
  };
}

export const DEVICE_KINDS: Readonly<Record<DeviceView['kind'], KindOfDevice>> = {
  browser: kindOfDevice('browser', AppWindow),
  desktop: kindOfDevice('desktop', Monitor),
  phone: kindOfDevice('phone', Smartphone),
  anchor: kindOfDevice('anchor', Server),
};
