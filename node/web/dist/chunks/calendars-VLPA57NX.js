import{b as r,c as m}from"./chunk-F2L354Q4.js";import"./chunk-3QNKF5YH.js";import"./chunk-K6RNWLRQ.js";export{r as Calendars,m as closedWords};
