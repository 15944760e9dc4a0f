// The tables from which docs/reference/errors.md is generated.
import { CLIENT_ERRORS } from '../clients/core/src/rockpool.ts';
import { AGENT_ERRORS } from '../clients/desktop/src/platform/agent-errors.ts';
import { NODE_ERRORS } from '../cluster/src/node-error.ts';
import { APP_ERRORS } from '../protocol/src/app/errors.ts';
import { ERRORS } from '../protocol/src/errors.ts';
import { OPERATOR_ERRORS } from '../server/src/operator-errors.ts';
import { STUN_ERRORS } from '../stun/src/stun-error.ts';
import type { ErrorTables } from './rules/error-table.ts';

/** Errors of refused connections. Nodes log and count only their code. */
const isRefusal = (code: string) => /^(PEER_(?!LISTEN)|JOIN_(TOKEN|REQUEST)_REFUSED)/.test(code);

export const ERROR_TABLES: ErrorTables = {
  coded: { path: 'protocol/src/errors.ts', errors: ERRORS },
  plain: [
    {
      path: 'clients/core/src/rockpool.ts',
      title: 'In the client alone',
      isPrinted: true,
      errors: CLIENT_ERRORS,
    },
    {
      path: 'clients/desktop/src/platform/agent-errors.ts',
      title: 'The desktop agent',
      isPrinted: true,
      errors: AGENT_ERRORS,
    },
    {
      path: 'protocol/src/app/errors.ts',
      title: 'Apps (rockpool/room)',
      isPrinted: true,
      errors: APP_ERRORS,
    },
    {
      path: 'cluster/src/node-error.ts',
      title: 'A node that does not start, or stops',
      isPrinted: true,
      errors: nodeErrors((code) => !isRefusal(code)),
    },
    {
      path: 'cluster/src/node-error.ts',
      title: 'Connections that a node refuses (log, metrics, status)',
      isPrinted: false,
      errors: nodeErrors(isRefusal),
    },
    {
      path: 'stun/src/stun-error.ts',
      title: 'STUN',
      isPrinted: true,
      errors: STUN_ERRORS,
    },
    {
      path: 'server/src/operator-errors.ts',
      title: 'The rockpool command',
      isPrinted: false,
      errors: OPERATOR_ERRORS,
    },
  ],
};

function nodeErrors(isWanted: (code: string) => boolean): ErrorTables['plain'][number]['errors'] {
  return Object.fromEntries(Object.entries(NODE_ERRORS).filter(([code]) => isWanted(code)));
}
