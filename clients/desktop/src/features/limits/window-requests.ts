// Lets a window read and change this device's transfer limits.

import type { LimitRequests } from '@rockpool/client-core/window';
import { windowRequests } from '../../agent/window-requests.ts';
import { LIMITS } from './requests.ts';

export const WINDOW_LIMITS = windowRequests<LimitRequests>({ limits: LIMITS.limits });
