import{b as r,c as m}from"./chunk-QPBJSMWC.js";import"./chunk-KHTJ6FCM.js";import"./chunk-2ZDH4GNJ.js";export{r as Calendars,m as closedWords};
