import{b as r,c as m}from"./chunk-52GKKKJB.js";import"./chunk-3P5HMVW6.js";import"./chunk-IPKVDOMX.js";export{r as Calendars,m as closedWords};
