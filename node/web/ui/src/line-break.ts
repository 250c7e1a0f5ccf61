/** Enter after a single line, such as an address, adds nothing until more text follows. */
export const withoutStrayBreak = (typed: string) => typed.replace(/^(.*)\n+$/, "$1")
