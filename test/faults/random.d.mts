export function createRandom(seed: number): () => number;
export function seedOf(text: string): number;
