// Loads one command for devices without the others. All together need the agent, LevelDB and STUN, which is twice as much.

import type { Subcommand } from '@rockpool/cli';

const messageCommands = () => import('./message-commands.ts');

export const COMMAND_LOADERS: ReadonlyMap<string, () => Promise<Subcommand>> = new Map(
  Object.entries({
    agent: async () => (await import('./agent-command.ts')).agentCommand,
    open: async () => (await import('./open-command.ts')).openCommand,
    devices: async () => (await import('./devices-command.ts')).devicesCommand,
    pools: async () => (await import('./pools-command.ts')).poolsCommand,
    messages: async () => (await import('./messages-command.ts')).messagesCommand,
    say: async () => (await import('./say-command.ts')).sayCommand,
    reply: async () => (await messageCommands()).replyCommand,
    react: async () => (await messageCommands()).reactCommand,
    edit: async () => (await messageCommands()).editCommand,
    retract: async () => (await messageCommands()).retractCommand,
    send: async () => (await import('./send-command.ts')).sendCommand,
    receive: async () => (await import('./receive-command.ts')).receiveCommand,
    files: async () => (await import('./files-command.ts')).filesCommand,
    nearby: async () => (await import('./nearby-command.ts')).nearbyCommand,
    limits: async () => (await import('./limits-command.ts')).limitsCommand,
    folders: async () => (await import('./folders-command.ts')).foldersCommand,
    export: async () => (await import('./export-command.ts')).exportCommand,
    import: async () => (await import('./import-command.ts')).importCommand,
    relaying: async () => (await import('./relaying-command.ts')).relayingCommand,
    status: async () => (await import('./status-command.ts')).statusCommand,
    doctor: async () => (await import('./doctor-command.ts')).doctorCommand,
  }),
);
