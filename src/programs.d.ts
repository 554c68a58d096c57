// Programs in other languages are bundled as their text.

declare module '*.sh' {
  const text: string;
  export default text;
}

declare module '*.sql' {
  const text: string;
  export default text;
}

declare module '*.pl' {
  const text: string;
  export default text;
}

declare module '*.c' {
  const text: string;
  export default text;
}

/** A program in TypeScript that runs without the rest of the agent. */
declare module '*?bundled' {
  const text: string;
  export default text;
}
