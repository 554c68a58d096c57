export function aloneAsync<T>(file: string, work: () => Promise<T>): Promise<T>;
