/** Colours on a terminal, plain text elsewhere. */
import { styleText } from 'node:util';

type Style = Parameters<typeof styleText>[0];

const coloured = process.stdout.isTTY && !process.env.NO_COLOR;

export const styled = (style: Style, text: string): string => (coloured ? styleText(style, text) : text);
