import{b as r,c as m}from"./chunk-4QRAUCLA.js";import"./chunk-P7VD6N4E.js";import"./chunk-SCBGJWTE.js";export{r as Calendars,m as closedWords};
