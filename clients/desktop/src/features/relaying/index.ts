// Shows and limits how much this device relays between other members.

export const commands = {
  relaying: async () => (await import('./relaying-command.ts')).relayingCommand,
};
export const requests = async () => (await import('./requests.ts')).RELAYING;
