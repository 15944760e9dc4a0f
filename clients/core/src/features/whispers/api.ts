// Texts and files that only one other member can read. `SendOptions.whisperTo` makes a message one.

export const whispers = {
  name: 'whispers',
  actions: {},
} as const;
