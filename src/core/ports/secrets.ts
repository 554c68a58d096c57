/** VS Code's SecretStorage, or a map in tests. `secretKeys.ts` builds the keys. */
export interface SecretStore {
  get(key: string): Promise<string | undefined>;
  store(key: string, value: string): Promise<void>;
  delete(key: string): Promise<void>;
}
