/**
 * The storage key for the log position of the last change that a user made. It is stored in a file of
 * its own, so that a node with a damaged journal still knows how much it has lost. A value that cannot
 * be parsed means that there was state, up to an unknown position.
 */
export const LAST_CHANGE_KEY = "last-change";
