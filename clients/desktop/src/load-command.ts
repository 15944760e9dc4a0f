// Loads one command for devices without the others. All together need the agent, LevelDB and STUN, which is twice as much.

import type { Subcommand } from '@rockpool/cli';

const messageCommands = () => import('./features/messages/message-commands.ts');

export const COMMAND_LOADERS: ReadonlyMap<string, () => Promise<Subcommand>> = new Map(
  Object.entries({
    agent: async () => (await import('./cli/agent-command.ts')).agentCommand,
    open: async () => (await import('./features/window/open-command.ts')).openCommand,
    devices: async () => (await import('./features/own-devices/devices-command.ts')).devicesCommand,
    pools: async () => (await import('./features/pools/pools-command.ts')).poolsCommand,
    messages: async () => (await import('./features/messages/messages-command.ts')).messagesCommand,
    say: async () => (await import('./features/messages/say-command.ts')).sayCommand,
    reply: async () => (await messageCommands()).replyCommand,
    react: async () => (await messageCommands()).reactCommand,
    edit: async () => (await messageCommands()).editCommand,
    retract: async () => (await messageCommands()).retractCommand,
    send: async () => (await import('./features/files/send-command.ts')).sendCommand,
    receive: async () => (await import('./features/files/receive-command.ts')).receiveCommand,
    files: async () => (await import('./features/files/files-command.ts')).filesCommand,
    nearby: async () => (await import('./features/nearby/nearby-command.ts')).nearbyCommand,
    limits: async () => (await import('./features/limits/limits-command.ts')).limitsCommand,
    folders: async () =>
      (await import('./features/shared-folders/folders-command.ts')).foldersCommand,
    export: async () => (await import('./features/archive/export-command.ts')).exportCommand,
    import: async () => (await import('./features/archive/import-command.ts')).importCommand,
    relaying: async () => (await import('./features/relaying/relaying-command.ts')).relayingCommand,
    status: async () => (await import('./features/doctor/status-command.ts')).statusCommand,
    doctor: async () => (await import('./features/doctor/doctor-command.ts')).doctorCommand,
  }),
);
