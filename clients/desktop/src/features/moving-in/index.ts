// Imports a WhatsApp chat.

export const commands = {
  'import-chat': async () => (await import('./import-chat-command.ts')).importChatCommand,
};
export const requests = async () => (await import('./requests.ts')).MOVING_IN;
