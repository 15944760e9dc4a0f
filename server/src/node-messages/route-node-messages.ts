// Decodes each message from another node once, and routes it to the handler for its type.

import type { Bytes } from '@rockpool/protocol';
import {
  decodeNodeMessage,
  type LostMessage,
  type MailboxMessage,
  type PairingMessage,
  type PresenceMessage,
  type ReportMessage,
  type RoomMessage,
  type SignalMessage,
} from './node-messages.ts';
import { readNodeSignals } from './signal-codec.ts';

/** `node` is the sender's id in hex. */
export interface NodeMessageHandlers {
  presence(node: string, message: PresenceMessage): void;
  signal(node: string, message: SignalMessage): void;
  pairing(node: string, message: PairingMessage): void;
  room(node: string, message: RoomMessage): void;
  report(node: string, message: ReportMessage): void;
  lost(message: LostMessage): void;
  mailbox(node: string, message: MailboxMessage): void;
  /** Is called when a message cannot be decoded. */
  refused(node: string, code: string): void;
}

export function routeNodeMessages(
  handlers: NodeMessageHandlers,
): (node: string, bytes: Bytes) => void {
  return (node, bytes) => {
    const signals = readNodeSignals(bytes);
    if (signals !== undefined) {
      for (const signal of signals) handlers.signal(node, signal);
      return;
    }
    const decoded = decodeNodeMessage(bytes);
    if (!decoded.ok) {
      // A newer node may send types that this one does not know.
      if (decoded.code !== 'PROTOCOL_UNKNOWN_FRAME') handlers.refused(node, decoded.code);
      return;
    }
    const message = decoded.value;
    switch (message.type) {
      case 'reset':
      case 'delta':
      case 'lease':
      case 'ask':
        return handlers.presence(node, message);
      case 'signal':
        return handlers.signal(node, message);
      case 'room':
      case 'askRooms':
      case 'roomSignal':
        return handlers.room(node, message);
      case 'askReport':
      case 'report':
        return handlers.report(node, message);
      case 'lost':
      case 'lostDismissed':
        return handlers.lost(message);
      case 'mailbox':
        return handlers.mailbox(node, message);
      case 'meet':
      case 'met':
      case 'pass':
      case 'part':
        return handlers.pairing(node, message);
    }
  };
}
