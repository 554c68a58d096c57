/** An access file has a few KB. This constant has its own file because commands read it before the engine is loaded. */
export const MAX_ACCESS_FILE_BYTES = 1024 * 1024;
