import{b as r,c as m}from"./chunk-OJAF6IFQ.js";import"./chunk-RX2QMRE4.js";import"./chunk-ON6DE7LW.js";export{r as Calendars,m as closedWords};
