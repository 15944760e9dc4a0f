// What a newcomer finds in the mailbox before any member has come by (docs/internals/protocol/welcome.md).

export const welcome = { name: 'welcome', actions: {} } as const;
