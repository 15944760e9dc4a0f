// What a feature can add to the page. The shell imports no feature: it draws what the features have put into these slots,
// in the order of `features.ts`.

import type {
  ActionResult,
  ClientView,
  Id,
  MemberView,
  Notice,
  PoolView,
  Rockpool,
} from '@rockpool/client-core';
import type { LucideIcon } from 'lucide-react';
import type { FunctionComponent, ReactNode } from 'react';
import type { AppServices } from '../platform/services.ts';
import type { Choice } from '../ui/choice-menu.tsx';
import type { PoolBanner } from './banners/ranked-banners.ts';
import type { Draft } from './composer/draft.ts';
import type { Outbox } from './composer/outbox.ts';
import type { Message, PoolRights } from './rights.ts';
import type { MessageTraitsOf, PoolTraitsOf, TextWordsOf } from './traits.ts';

export interface Feature {
  /** By the name in `?dialog=NAME` or `?dialog=NAME/ID`. Anybody can type an address, so each checks its conditions. */
  readonly dialogs?: Readonly<Record<string, FunctionComponent<DialogProps>>>;

  /** How the shell must treat a pool or a message. If two features name the same trait, the later one counts. */
  readonly poolTraits?: readonly PoolTraitsOf[];
  readonly messageTraits?: readonly MessageTraitsOf[];
  /** The first answer replaces a text wherever it is quoted, listed or announced. */
  readonly textWords?: readonly TextWordsOf[];

  /** Lines about the device or the account, in whichever pane is shown. */
  readonly pageBars?: readonly FunctionComponent[];
  /** Parts that are there as long as the page is, and show a dialog or nothing. */
  readonly pageParts?: readonly FunctionComponent<{ readonly pool: PoolView | undefined }>[];
  /** What this page takes part in, above the conversation of whichever pool is open. */
  readonly panels?: readonly FunctionComponent<PoolsProps & { readonly shownId: Id | undefined }>[];
  /** The screen of an account without pools. */
  readonly withoutPools?: readonly FunctionComponent[];

  /** Says what is going on in a pool. The list of pools shows the first such line in place of the newest message. */
  readonly railLines?: readonly ((pool: PoolView) => string | undefined)[];
  /** Placeholder rows, without members, for pools that a new device has not opened or downloaded yet. */
  readonly awaitedRows?: readonly ((view: ClientView) => readonly PoolView[])[];
  /** In the header of the list of pools. */
  readonly railButtons?: readonly FunctionComponent[];
  /** Items at the top of the list of pools. */
  readonly railRows?: readonly FunctionComponent<PoolsProps>[];
  /** Below the list of pools. */
  readonly railBanners?: readonly FunctionComponent<PoolsProps>[];
  /** Above the person's name. */
  readonly railFoot?: readonly FunctionComponent[];

  /** The rows of Settings, each of which opens a dialog. */
  readonly settings?: readonly SettingsRow[];
  /** The switches under "Advanced" in Settings. */
  readonly advancedSettings?: readonly FunctionComponent[];

  /** Under "Advanced" in the settings of a pool. */
  readonly poolSettings?: readonly FunctionComponent<PoolProps>[];

  /** In the header of a conversation. */
  readonly poolButtons?: readonly FunctionComponent<PoolProps>[];
  /** Under the title of the call in which this page takes part. */
  readonly callLines?: readonly FunctionComponent<PoolProps>[];
  /** Lines below that header. */
  readonly poolBars?: readonly FunctionComponent<PoolProps>[];
  /** Between the list of messages and the message field. They can use `useMessageContext`. */
  readonly listParts?: readonly FunctionComponent<ListProps>[];
  /** Hooks that may offer a note for below the header. Only one of all notes is shown. */
  readonly poolBanners?: readonly ((pool: PoolView) => PoolBanner | undefined)[];
  /** In the menu "+" beside the message field. Each is asked when the menu is drawn, and undefined offers nothing. */
  readonly addChoices?: readonly ((
    to: PoolProps & Pick<Draft, 'whisperTo'>,
    view: ClientView,
  ) => Choice | undefined)[];
  /** Between the message field and the button that sends. */
  readonly composerButtons?: readonly FunctionComponent<ComposerProps>[];

  /** The first of these that accepts a message draws it in place of its text. */
  readonly messageBodies?: readonly MessageBody[];
  /** In the line above the body of a message. */
  readonly messageLabels?: readonly MessageLabel[];
  /** Below the body of each message. */
  readonly messageParts?: readonly FunctionComponent<MessageProps>[];
  /** Before the words of the message that a reply answers. */
  readonly quoteParts?: readonly FunctionComponent<{ readonly entryId: Id }>[];
  /** In the dialog with the details of a message. */
  readonly messageDetails?: readonly FunctionComponent<Pick<MessageProps, 'entry'>>[];
  /** In the menu of a message. */
  readonly messageActions?: readonly MessageAction[];

  /** The details of a pool with members begin with those, and with what people use every day. A row of buttons follows. */
  readonly detailControls?: readonly FunctionComponent<PoolProps>[];
  readonly detailButtons?: readonly FunctionComponent<PoolProps>[];
  /** Below those. A list that grows without end goes `atEnd`. */
  readonly detailSections?: readonly FunctionComponent<DetailProps>[];
  /** In the dialog that invites: further ways to bring people in. */
  readonly inviteChoices?: readonly FunctionComponent<PoolProps>[];
  /** Beside each other member in the list of members. */
  readonly memberButtons?: readonly FunctionComponent<MemberProps>[];
  /** In the details of "My devices". */
  readonly ownDetailSections?: readonly FunctionComponent<DetailProps>[];
}

export interface PoolProps {
  readonly pool: PoolView;
}

export interface MemberProps {
  readonly poolId: Id;
  readonly member: MemberView;
}

export interface PoolsProps {
  /** "My devices" is the first. */
  readonly pools: readonly PoolView[];
}

export interface DialogProps extends PoolsProps {
  /** The pool that is open. */
  readonly pool: PoolView | undefined;
  /** What follows the slash in the address. */
  readonly id: string | undefined;
  readonly draftOf: (poolId: Id) => Draft;
  readonly outbox: Outbox;
  readonly onClose: () => void;
}

export interface SettingsRow {
  readonly dialog: string;
  readonly Icon: LucideIcon;
  label(): string;
  /** Says in a few words what is found there. */
  hint(view: ClientView): string;
  /** Default: always. */
  isOffered?(view: ClientView): boolean;
}

export interface ListProps extends PoolProps, Pick<ActionDeps, 'tell'> {
  /** The messages that the list has, oldest first, without hidden ones. */
  readonly messages: readonly Message[];
}

export interface ComposerProps extends PoolProps {
  readonly draft: Draft;
  readonly outbox: Outbox;
  /** Nothing new can be sent now, for example during an edit. */
  readonly disabled: boolean;
}

export interface DetailProps extends PoolProps {
  /** Scrolls to an entry in the conversation. */
  readonly onShow: (entryId: Id) => void;
}

/** More about the message's pool comes from `useMessageContext`. */
export interface MessageProps {
  readonly entry: Message;
  /** The `tabIndex` for each control. Only one message has tab stops; otherwise Tab would lead through the whole history. */
  readonly tabIndex: number;
}

export interface MessageLabel {
  readonly name: string;
  readonly Icon: LucideIcon;
  /** Undefined if the message does not have this label. */
  text(entry: Message): string | undefined;
}

export interface MessageBody {
  takes(entry: Message): boolean;
  readonly Body: FunctionComponent<MessageBodyProps>;
}

export interface MessageBodyProps extends MessageProps {
  /** The time of the message, and how far it has come if it is the person's own. */
  readonly mark: ReactNode;
  /** The text as it is drawn without a body, with that mark. Undefined for a file. */
  readonly text: ReactNode;
}

export interface MessageAction {
  /** Unique among all features. A part of a message runs the action by this name. */
  readonly name: string;
  readonly Icon: LucideIcon;
  label(entry: Message): string;
  /** The engine checks it again. */
  isAllowed(entry: Message, rights: MessageRights): boolean;
  run(entry: Message, deps: ActionDeps): void;
  /** It also has a button at the message under the pointer. */
  readonly isInBar?: boolean;
  /** It is seldom needed, so the menu has it behind "More". */
  readonly isRare?: boolean;
  /** Shown at the top of the menu while the action is allowed. */
  readonly InMenu?: FunctionComponent<{ readonly entry: Message }>;
}

export interface MessageRights extends PoolRights {
  readonly userId: Id;
  /** `this`: the message is in "My devices". `other`: it is in another pool. `none`: "My devices" does not exist yet. */
  readonly ownPool: 'this' | 'other' | 'none';
}

export interface PopupProps {
  readonly entry: Message;
  /** The button that has opened it. */
  readonly beside: DOMRect | undefined;
  readonly onClose: () => void;
}

/** What an action at a message can use. */
export interface ActionDeps {
  readonly rockpool: Rockpool;
  readonly blobs: AppServices['blobs'];
  readonly poolId: Id;
  readonly draft: Draft;
  /**
   * Shows a notice. A `good` or `bad` one disappears after some seconds. `info` is for running work, and stays until the next
   * notice.
   */
  tell(tone: Notice['tone'], text: string): void;
  /** Shows the error, if there is one. */
  succeeds(action: Promise<ActionResult<unknown>>): Promise<boolean>;
  /** Shows a popup or dialog for the message. It closes when the message is gone. */
  open(Popup: FunctionComponent<PopupProps>): void;
  /** Changes the draft, and moves the focus to the message field. */
  compose(change: () => void): void;
  openDialog(name: string): void;
}

export type Slots = Required<Feature>;

const lateParts = new WeakSet<object>();

/** Puts a part behind those of all other features in its slot. */
export function atEnd<Part extends object>(part: Part): Part {
  lateParts.add(part);
  return part;
}

/** Throws if two features have a dialog or a message action of the same name. */
export function collectSlots(features: readonly Feature[]): Slots {
  const dialogs = features.flatMap((feature) => Object.entries(feature.dialogs ?? {}));
  const all = <Name extends Exclude<keyof Feature, 'dialogs'>>(name: Name) =>
    features
      .flatMap((feature): readonly object[] => feature[name] ?? [])
      .sort(
        (a, b) => Number(lateParts.has(a)) - Number(lateParts.has(b)),
      ) as unknown as Slots[Name];
  refuseDuplicates(
    'dialog',
    dialogs.map(([name]) => name),
  );
  refuseDuplicates(
    'message action',
    all('messageActions').map(({ name }) => name),
  );
  return {
    dialogs: Object.fromEntries(dialogs),
    poolTraits: all('poolTraits'),
    messageTraits: all('messageTraits'),
    textWords: all('textWords'),
    pageBars: all('pageBars'),
    pageParts: all('pageParts'),
    panels: all('panels'),
    withoutPools: all('withoutPools'),
    railLines: all('railLines'),
    awaitedRows: all('awaitedRows'),
    railButtons: all('railButtons'),
    railRows: all('railRows'),
    railBanners: all('railBanners'),
    railFoot: all('railFoot'),
    settings: all('settings'),
    advancedSettings: all('advancedSettings'),
    poolSettings: all('poolSettings'),
    poolButtons: all('poolButtons'),
    callLines: all('callLines'),
    addChoices: all('addChoices'),
    poolBars: all('poolBars'),
    listParts: all('listParts'),
    poolBanners: all('poolBanners'),
    composerButtons: all('composerButtons'),
    messageBodies: all('messageBodies'),
    messageLabels: all('messageLabels'),
    messageParts: all('messageParts'),
    quoteParts: all('quoteParts'),
    messageDetails: all('messageDetails'),
    messageActions: all('messageActions'),
    detailSections: all('detailSections'),
    inviteChoices: all('inviteChoices'),
    memberButtons: all('memberButtons'),
    detailButtons: all('detailButtons'),
    detailControls: all('detailControls'),
    ownDetailSections: all('ownDetailSections'),
  };
}

function refuseDuplicates(kind: string, names: readonly string[]): void {
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined) throw new Error(`two features have the ${kind} "${twice}"`);
}
