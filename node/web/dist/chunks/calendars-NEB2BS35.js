import{b as r,c as m}from"./chunk-OAVADKKF.js";import"./chunk-MSLU6BTE.js";import"./chunk-SQCN5RSN.js";export{r as Calendars,m as closedWords};
