import{b as r,c as m}from"./chunk-ITBGPRKM.js";import"./chunk-EG7PD3MQ.js";import"./chunk-72A7O6VA.js";export{r as Calendars,m as closedWords};
