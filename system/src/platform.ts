/** The other files of this package read the system here, so that tests on Linux can run them under the rules of Windows. */
export const PLATFORM: NodeJS.Platform = process.platform;
