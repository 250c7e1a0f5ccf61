import{b as r,c as m}from"./chunk-VXPLCSVM.js";import"./chunk-DYZS7UK3.js";import"./chunk-4BIG2RIE.js";import"./chunk-F547QZ4V.js";export{r as Calendars,m as closedWords};
