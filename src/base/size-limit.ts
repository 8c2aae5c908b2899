/** The most that we read from a user. helm cannot store a release of more than about 1 MiB. */
export const maximumInputBytes = 4 * 1024 * 1024;
