// Defines the requests with which a window lets the user choose files and directories, and then uses those choices.

import type { FileOffer } from '../../features/files/api.ts';

/** A file or directory that the user has chosen in the system's dialog, or that the agent has saved. */
export interface Chosen {
  /** The id stands for the path in later requests of the same window. */
  readonly id: string;
  readonly name: string;
  /** The path is only for display. */
  readonly path: string;
}

export interface ChosenFile extends Chosen {
  readonly size: number;
  readonly mediaType: string;
  readonly modifiedMs: number;
  /** The URL from which the page can read the content, also in ranges. */
  readonly url: string;
}

/** Reports the progress of long work to the page. If the page's callback throws, the work ends. */
export type OnProgress = (bytes: number, size: number) => unknown;

export interface ChoiceRequests {
  /**
   * Opens the system's dialog. Returns an empty list if the user cancels, and fails with WINDOW_NO_CHOOSER if the
   * system has no such dialog.
   */
  choose(input: {
    readonly kind: 'files' | 'directory';
    readonly title: string;
  }): readonly Chosen[];
  /** Works like `choose`, for files that are to be sent. */
  chooseFiles(input: { readonly title: string }): readonly ChosenFile[];
  /** Counts the files and bytes in a chosen directory. `offeredSize` includes the names and times of the files. */
  measureFolder(input: { readonly id: string }): {
    readonly files: number;
    readonly size: number;
    readonly offeredSize: number;
  };
  /** Offers a file or a folder without copying it. `options` are those of `offerFile`. */
  offerChosen(input: {
    readonly poolId: string;
    readonly id: string;
    readonly options: object;
    readonly onProgress: OnProgress;
  }): FileOffer;
  showInFolder(input: { readonly id: string }): void;
}
