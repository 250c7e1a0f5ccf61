import{b as r,c as m}from"./chunk-OTAKA7CT.js";import"./chunk-BXRAE3QC.js";import"./chunk-6MCEFXNS.js";export{r as Calendars,m as closedWords};
