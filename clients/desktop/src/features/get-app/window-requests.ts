// Fetches the list of installers for a window, because a window may connect only to its agent. The agent never
// downloads an installer.

import type { InstallerRequests } from '@rockpool/client-core/window';
import { INSTALLERS_REQUEST, readInstallers } from '@rockpool/protocol';
import { noInput, request } from '../../agent/request.ts';
import { windowRequests } from '../../agent/window-requests.ts';

export const INSTALLERS = windowRequests<InstallerRequests>({
  installers: request(
    noInput,
    async (_, { http }) => readInstallers(await http?.send(INSTALLERS_REQUEST).answer) ?? null,
  ),
});
