import{b as r,c as m}from"./chunk-M5KVR6LX.js";import"./chunk-3PHOPBP6.js";import"./chunk-RR432ZL4.js";export{r as Calendars,m as closedWords};
