import{b as r,c as m}from"./chunk-JXNPGQRN.js";import"./chunk-MH2DCLSA.js";import"./chunk-RIOMAAHJ.js";export{r as Calendars,m as closedWords};
