import{b as r,c as m}from"./chunk-D4QWQC4N.js";import"./chunk-BEQWI4ZF.js";import"./chunk-WF3LRTGG.js";export{r as Calendars,m as closedWords};
