// Lists the components of the node that frame handlers use.

import type { Administration } from '../../admin/administration.ts';
import type { CommandContext } from '../../commands/command-context.ts';
import type { LostChanges } from '../../health/lost-changes.ts';
import type { TicketIssuer } from '../../mailbox/ticket-issuer.ts';
import type { Pairings } from '../../pairing/pairings.ts';
import type { SignalingHub } from '../../signaling/signaling-hub.ts';
import type { RelayAccess } from '../../turn/relay-access.ts';

export interface GatewayContext {
  readonly commands: CommandContext;
  readonly hub: SignalingHub;
  readonly pairings: Pairings;
  readonly administration: Administration;
  readonly lost: LostChanges;
  readonly tickets: TicketIssuer;
  readonly nodeId: Uint8Array;
  /** Returns the TURN servers, with fresh credentials for them. */
  readonly relays: () => RelayAccess;
}
