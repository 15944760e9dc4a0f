// The properties that the model checks, and the error that reports a violation of one.

export const PROPERTIES = {
  stays:
    'What a remaining member has seen stays, unless it was deleted, has expired or was disowned.',
  kept: 'A file that somebody had stays on some remaining device, unless a person agreed to drop it.',
  removed: 'What is written by somebody who knows of a removal never reaches the removed.',
  private: 'Nothing shows in another pool, or reaches somebody for whom it was not written.',
  delivered: '"Delivered" implies that the recipient can read it.',
  unread: 'Each message is unread until it was shown or skipped, and then stays read.',
  same: 'Devices that have met show the same.',
  restart: 'A running view equals the view after a restart.',
  gone: 'Deleted and expired texts are in no store, list or export.',
  drafts: 'A draft ends with its message, and the newest one counts.',
  works: 'No action fails without a reason, and the engine throws nothing.',
} as const;

export type Property = keyof typeof PROPERTIES;

export class Violation extends Error {
  readonly property: Property;

  constructor(property: Property, message: string) {
    super(message);
    this.property = property;
  }
}
