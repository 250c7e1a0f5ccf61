import{b as r,c as m}from"./chunk-7JM7Z7W4.js";import"./chunk-DHJDYRQC.js";import"./chunk-H7UL46ZM.js";export{r as Calendars,m as closedWords};
