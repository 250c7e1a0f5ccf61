import{b as r,c as m}from"./chunk-WBDFTLRT.js";import"./chunk-NKIOJGD3.js";import"./chunk-5IVZYVKA.js";export{r as Calendars,m as closedWords};
