// Tells consent from refusal by the name of a signal, which is all that Belfry knows of it.

export const yes = /^(approved?|accept(ed)?|confirm(ed)?|grant(ed)?|yes|ok)$/i
export const no = /(^|[\W_])(declined?|reject(ed)?|den(y|ied)|refused?|cancel(l?ed)?|abort(ed)?|stop|not?)($|[\W_])/i

/** The answer that lets work go ahead: a usual word of consent, or else the first one that is no refusal. */
export const mainAnswer = (names: string[]) => names.find(name => yes.test(name)) ?? names.find(name => !no.test(name))
