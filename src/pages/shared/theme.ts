/** Red, green and blue from 0 to 255. */
type Rgb = readonly [number, number, number];

/** The least contrast of lines and shapes (WCAG 2.2, 1.4.11). */
const MIN_CONTRAST = 3;
const STEP = 0.1;

/** The relative luminance of WCAG. */
function luminance(rgb: Rgb): number {
  const [red = 0, green = 0, blue = 0] = rgb.map((value) => {
    const share = value / 255;
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrast(a: Rgb, b: Rgb): number {
  const [high = 0, low = 0] = [luminance(a), luminance(b)].sort((x, y) => y - x);
  return (high + 0.05) / (low + 0.05);
}

/** The colour of a theme, made darker or lighter until it can be seen on the background. */
function readable(colour: Rgb, background: Rgb): Rgb {
  const white: Rgb = [255, 255, 255];
  const black: Rgb = [0, 0, 0];
  const end = contrast(white, background) > contrast(black, background) ? white : black;
  for (let share = 0; share < 1; share += STEP) {
    const mixed = mix(colour, end, share);
    if (contrast(mixed, background) >= MIN_CONTRAST) return mixed;
  }
  return end;
}

const mix = ([r, g, b]: Rgb, end: Rgb, share: number): Rgb => {
  const part = (from: number, to: number): number => Math.round(from + (to - from) * share);
  return [part(r, end[0]), part(g, end[1]), part(b, end[2])];
};

const toCss = ([r, g, b]: Rgb): string => `rgb(${r}, ${g}, ${b})`;

/** The colours that VS Code's themes define for charts, in the order in which nodes get them. */
const LINES = ['blue', 'orange', 'green', 'purple', 'red', 'yellow'].map((name) => `--vscode-charts-${name}`);
/** With the colours, every node has its own kind of line. */
const DASHES = [[], [8, 4], [2, 3], [10, 3, 2, 3], [4, 4], [14, 4], [2, 6], [8, 3, 2, 3, 2, 3], [5, 2]] as const;

export interface Theme {
  readonly text: string;
  readonly grid: string;
  readonly font: string;
  /** The colour of failures. */
  readonly bad: string;
  /** The colour of the nth node. */
  line(index: number): string;
}

export const dashOf = (index: number): number[] => [...(DASHES[index % DASHES.length] ?? [])];

/** Reads the colours of the current theme, which VS Code sets as variables. */
export function readTheme(): Theme {
  const probe = document.createElement('span');
  document.body.append(probe);
  const read = (variable: string, fallback: string): Rgb => {
    probe.style.color = `var(${variable}, ${fallback})`;
    const [r = 0, g = 0, b = 0] = (getComputedStyle(probe).color.match(/[\d.]+/g) ?? []).map(Number);
    return [r, g, b];
  };
  const background = read('--vscode-editor-background', 'white');
  const lines = LINES.map((name) => toCss(readable(read(name, 'gray'), background)));
  const foreground = read('--vscode-editor-foreground', 'black');
  const text = toCss(foreground);
  const grid = `rgba(${foreground.join(', ')}, 0.2)`;
  const good = toCss(readable(read('--vscode-charts-green', 'green'), background));
  const bad = toCss(readable(read('--vscode-charts-red', 'red'), background));
  probe.remove();
  document.body.style.setProperty('--up', good);
  document.body.style.setProperty('--down', bad);
  const { fontFamily } = getComputedStyle(document.body);
  return { text, grid, bad, font: `12px ${fontFamily}`, line: (index) => lines[index % lines.length] ?? text };
}

/** Calls the listener when the user changes the theme. VS Code then sets the variables and the class of the body. */
export function onThemeChange(listener: () => void): void {
  const observer = new MutationObserver(listener);
  observer.observe(document.documentElement, { attributes: true, attributeFilter: ['style'] });
  observer.observe(document.body, { attributes: true, attributeFilter: ['class'] });
}
