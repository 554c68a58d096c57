/** A stand-in with only the methods that a test uses. */
export const partOf = <T>(methods: Partial<T>): T => methods as T;
