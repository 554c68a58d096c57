import { MAX_PORT } from '../../core/model/network';

/** `listen(3000)`, `ListenAndServe(":8080"`, `--port 80`, `port = process.env.PORT || 3000`. Not `DB_PORT`, nor `{ port: 5432 }`. */
const PORTS = [
  /\b(?:listen|listenAndServe|run|start)\(\s*(?:["'][\w.]*:)?(\d{2,5})\b/i,
  /(?:--port[= ]|\s-p |\bPORT=|0\.0\.0\.0:)(\d{2,5})\b/,
  /\b(?:listen|run|serve)\([^()]{0,80}\bport\s*[:=]\s*(\d{2,5})\b/i,
  /\b(?:port|addr)\s*:?=[^\n\d]{0,60}(?:[\d.]{7,15}:)?(\d{2,5})\b(?!\.\d)/i,
  /\bAddr:\s*":(\d{2,5})"/,
];

/** The port that the app's own text names. An app that reads PORT works with any. */
export function findPort(texts: readonly string[], usual: number): number {
  const found = texts.flatMap((text) => PORTS.map((pattern) => Number(pattern.exec(text)?.[1])));
  return found.find((port) => port >= 80 && port <= MAX_PORT) ?? usual;
}
