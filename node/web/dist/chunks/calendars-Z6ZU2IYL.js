import{b as r,c as m}from"./chunk-PTYZD2GS.js";import"./chunk-XNRZGRPC.js";import"./chunk-LEF6XHYK.js";export{r as Calendars,m as closedWords};
