/** The version of the program, as in package.json. Devices name it to each other. */
export const VERSION = '0.5.0';
/** The version of the frames between client and node. A client leaves a node whose hello has another. */
export const WIRE_VERSION = 2;
/**
 * The newest level that this version knows. A level stands for all frames, statements and stored forms that came
 * with it, so that older programs never receive them: two programs use the lower one of their levels, and a cluster
 * has a level that all its nodes know. 1 is the first release.
 */
export const LEVEL = 3;
/**
 * Version of the frames between peers, shown in the first control frame. Devices refuse peers of another version. Releases
 * up to 0.5.0 accept 1 and 2.
 */
export const CHANNEL_VERSION = 3;
