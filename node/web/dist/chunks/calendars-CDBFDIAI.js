import{b as r,c as m}from"./chunk-IE5P2MXL.js";import"./chunk-RXD4DZBV.js";import"./chunk-P2GF3CJ7.js";export{r as Calendars,m as closedWords};
