// Declares the API for whispers, which are texts and files that only one other member can read. `SendOptions.whisperTo`
// makes a message a whisper.

export const whispers = {
  name: 'whispers',
  actions: {},
} as const;
