/**
 * A temporary folder that nobody can create, so kubectl's proxy gets no socket and each request starts a
 * kubectl, as on Windows. Node.js would create a folder that is only missing, for its compile cache.
 */
export const noSocket = '/dev/null/no-such-folder';
