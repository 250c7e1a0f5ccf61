import{b as r,c as m}from"./chunk-Z4RRXRJF.js";import"./chunk-Z4TAPHW2.js";import"./chunk-JDAUZHSH.js";export{r as Calendars,m as closedWords};
