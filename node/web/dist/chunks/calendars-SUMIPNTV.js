import{b as r,c as m}from"./chunk-PRGX3FSV.js";import"./chunk-CTV3RIT2.js";import"./chunk-QXMFK3Z5.js";export{r as Calendars,m as closedWords};
