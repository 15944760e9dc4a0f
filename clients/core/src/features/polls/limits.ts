export const QUESTION_CHARACTERS_MAX = 300;
export const OPTION_CHARACTERS_MAX = 100;
export const OPTIONS_MIN = 2;
export const OPTIONS_MAX = 12;
/** How many of one person's newest votes in a poll are kept. Votes after the closing must not push out the one that counts. */
export const VOTES_KEPT = 16;
