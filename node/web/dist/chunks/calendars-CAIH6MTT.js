import{b as r,c as m}from"./chunk-3CX3UCWI.js";import"./chunk-HO644IAO.js";import"./chunk-PZBUULXK.js";export{r as Calendars,m as closedWords};
